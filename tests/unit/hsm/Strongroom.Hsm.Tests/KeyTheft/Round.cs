using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Tests.Mechanisms;
using Strongroom.Hsm.Tests.Quorum;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Tests.KeyTheft;

/// <summary>One round of the search: new keys to protect, and everything that the person has collected.</summary>
internal sealed class Round(QuorumWorld world)
{
    private readonly List<(string Name, Specimen Key)> _protected = [];
    private readonly List<(Specimen Key, byte[] Input, byte[] Output)> _ciphers = [];

    public Knowledge Known { get; } = new();

    public List<Specimen> Keys { get; } = [];

    public List<Blob> Blobs { get; } = [];

    /// <summary>The calls that succeeded.</summary>
    public List<string> Story { get; } = [];

    public void Protect(string name, Specimen key) => _protected.Add((name, key));

    public HsmObject? Find(TestInstance owner, ObjectHandle handle) =>
        owner.Caller.Objects.TryGet(handle, out HsmObject? item) || world.Module.Parts.State.Objects.TryGet(handle, out item) ? item : null;

    /// <param name="privateHalf">The secret of a public key.</param>
    public Specimen Add(TestInstance owner, ObjectHandle handle, byte[]? privateHalf = null)
    {
        HsmObject item = Find(owner, handle)!;
        using KeyMaterial material = world.Module.Parts.SealedKeys.Open(item);
        var key = new Specimen(item, material.Bits, privateHalf ?? Specimen.SecretOf(material));
        Keys.Add(key);
        if (key.Secret.Length <= Knowledge.Piece)
        {
            Known.Learn(key.Secret);
        }

        return key;
    }

    /// <summary>Wraps a key. The person gets all blobs, also those of other users.</summary>
    public bool Wrap(TestInstance who, MechanismCall call, Specimen under, Specimen key)
    {
        Outcome<WrappedKey> wrapped = world.Module.Keys.Wrap(who.Caller, who.ReadWrite, call, under.Handle, key.Handle);
        if (wrapped.IsOk)
        {
            byte[] bytes = wrapped.Value.Bytes.ToArray();
            Blobs.Add(new(bytes, call, under, key));
            Known.LearnWith(under.Secret, key.Secret);
            NoteOutput(under, key.Secret, bytes);
            if (call.Number == Ckm.RsaAesKeyWrap)
            {
                NoteTemporaryKey(Blobs[^1]);
            }
        }

        return wrapped.IsOk;
    }

    /// <summary>Learns an output. If two calls have used the same key stream, each input reveals the other.</summary>
    public void NoteOutput(Specimen key, byte[] input, byte[] output)
    {
        Known.Learn(output);
        foreach ((_, byte[] earlierInput, byte[] earlierOutput) in _ciphers.Where(one => one.Key.Secret.SequenceEqual(key.Secret)))
        {
            byte[] difference = Xor(output, earlierOutput);
            Known.LearnWith(input, Xor(difference, input));
            Known.LearnWith(earlierInput, Xor(difference, earlierInput));
        }

        _ciphers.Add((key, input, output));
    }

    /// <summary>Returns the broken promise, or null.</summary>
    public string? FindLeak()
    {
        Known.Deduce();
        foreach ((string name, Specimen key) in _protected)
        {
            if (Known.IncludesPartOf(key.Secret))
            {
                return $"The person knows {name} ({key}).";
            }

            if (Keys.Find(copy => IsWeakerCopy(copy, key)) is { } weaker)
            {
                return $"{weaker} is a copy of {name} ({key}) that needs fewer approvals.";
            }
        }

        return null;
    }

    private static bool IsWeakerCopy(Specimen copy, Specimen key) =>
        (copy.Item.UseQuorum < key.Item.UseQuorum || copy.Item.ManageQuorum < key.Item.ManageQuorum)
        && copy.Item.Class != ObjectClass.PublicKey
        && copy.Secret.AsSpan().IndexOf(key.Secret) >= 0;

    private static byte[] Xor(byte[] one, byte[] other) => [.. one.Zip(other, (left, right) => (byte)(left ^ right))];

    // The two parts of such a blob are blobs themselves: an AES key under OAEP, and the wrapped key under that AES key.
    private void NoteTemporaryKey(Blob blob)
    {
        if (Keys.Find(key => key.Item.IsPrivateHalfOf(blob.Under.Item)) is not { } half)
        {
            return;
        }

        Mechanism oaep = MechanismCatalog.Find(Ckm.RsaPkcsOaep)!;
        MechanismCall call = TestKeys.Call(oaep) with { Iv = null };
        int size = half.Bits / 8;
        using KeyMaterial material = world.Module.Parts.SealedKeys.Open(half.Item);
        Specimen temporary = blob.Key with { Secret = TestKeys.Must(oaep, Use.Decrypt, call, material, blob.Bytes[..size]) };
        Known.LearnWith(temporary.Secret, blob.Key.Secret);
        Blobs.Add(new(blob.Bytes[..size], call, blob.Under, temporary));
        Blobs.Add(new(blob.Bytes[size..], new(Ckm.AesKeyWrapKwp), temporary, blob.Key));
    }

    /// <summary>A wrapped key.</summary>
    public sealed record Blob(byte[] Bytes, MechanismCall Call, Specimen Under, Specimen Key);
}
