using Strongroom.EndToEnd.Tests.Machine;
using Strongroom.EndToEnd.Tests.Pkcs11Binding;

namespace Strongroom.EndToEnd.Tests.Wycheproof;

/// <summary>The base of the suites: one token for all, and keys that are deleted after each test.</summary>
[Collection(typeof(SharedDeployment))]
public abstract class Suite(QuickstartDeployment deployment) : IDisposable
{
    private readonly List<ulong> _objects = [];
    private CkAttribute[] _template = [];
    private ulong _imported;

    private protected Token Token { get; } = Token.Of(deployment);

    /// <summary>
    /// Imports a key. Vectors that follow each other with the same key share it: the HSM checks each imported key, which takes longer than using it.
    /// </summary>
    /// <returns>0 if the HSM refuses the key. That counts as a refusal of the operation that the vector tests.</returns>
    private protected ulong Import(params CkAttribute[] template)
    {
        Forget();
        if (!IsLast(template))
        {
            ForgetImported();
            var (rv, handle) = Token.Create([.. template, CkAttribute.Of(Cka.Token, false)]);
            (_template, _imported) = (template, rv == Ck.Ok ? handle : 0);
        }

        return _imported;
    }

    private protected ulong Secret(ulong keyType, byte[] value, params ulong[] uses) =>
        Import([
            CkAttribute.Of(Cka.Class, Ck.SecretKey),
            CkAttribute.Of(Cka.KeyType, keyType),
            CkAttribute.Of(Cka.Value, value),
            .. uses.Select(u => CkAttribute.Of(u, true)),
        ]);

    private protected ulong Remember(ulong handle)
    {
        _objects.Add(handle);
        return handle;
    }

    /// <summary>Deletes what was derived and unwrapped.</summary>
    private protected void Forget()
    {
        foreach (var handle in _objects)
        {
            Token.Destroy(handle);
        }

        _objects.Clear();
    }

    /// <summary>A derived or unwrapped secret that may be read.</summary>
    private protected static CkAttribute[] Readable(int? length) =>
        [
            CkAttribute.Of(Cka.Class, Ck.SecretKey),
            CkAttribute.Of(Cka.KeyType, Ck.GenericSecret),
            CkAttribute.Of(Cka.Token, false),
            CkAttribute.Of(Cka.Sensitive, false),
            CkAttribute.Of(Cka.Extractable, true),
            .. length is { } n ? new[] { CkAttribute.Of(Cka.ValueLen, (ulong)n) } : [],
        ];

    private bool IsLast(CkAttribute[] template) =>
        template.Length == _template.Length
        && template.Zip(_template).All(pair => pair.First.Type == pair.Second.Type && pair.First.Value.AsSpan().SequenceEqual(pair.Second.Value));

    private void ForgetImported()
    {
        if (_imported != 0)
        {
            Token.Destroy(_imported);
        }
    }

    public void Dispose()
    {
        Forget();
        ForgetImported();
        Token.Dispose();
        GC.SuppressFinalize(this);
    }
}
