using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Strongroom.Kmip;

/// <summary>The state that the items of one message share. They run one after the other.</summary>
public sealed class KmipBatch : IDisposable
{
    private const int IdPlaceholder = 1;
    private const int MaxSearched = 2_000_000;

    private readonly List<ReadOnlyMemory<byte>> _secrets = [];
    private string? _placeholder;
    private int _searched;

    /// <summary>Counts an object that Locate examines. Throws above the limit.</summary>
    /// <returns>Always true, so that it can be a filter in a LINQ query.</returns>
    public bool CountSearched(CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        return ++_searched <= MaxSearched ? true : throw Refusals.Of(Reason.ServerLimitExceeded, $"A message can search at most {MaxSearched} objects.");
    }

    /// <summary>Returns a buffer that is cleared when the response has been written.</summary>
    public byte[] NewSecret(int length)
    {
        var buffer = GC.AllocateArray<byte>(length, pinned: true);
        _secrets.Add(buffer);
        return buffer;
    }

    public ReadOnlyMemory<byte> ClearAfterResponse(ReadOnlyMemory<byte> secret)
    {
        _secrets.Add(secret);
        return secret;
    }

    public void Dispose() => _secrets.ForEach(secret => CryptographicOperations.ZeroMemory(MemoryMarshal.AsMemory(secret).Span));

    /// <summary>Returns the given id, or else KMIP's ID Placeholder: the result of an earlier batch item.</summary>
    internal string ResolveId(Ttlv? id) =>
        id is null or { Type: ItemType.Enumeration, Number: IdPlaceholder }
            ? _placeholder ?? throw Refusals.Of(Reason.ItemNotFound, "The request names no object, and no earlier item of its batch returned exactly one.")
            : id.Expect(ItemType.TextString).Text;

    /// <summary>Updates KMIP's ID Placeholder: the object that later items use if they name none.</summary>
    /// <param name="response">Null if the operation failed. Later items must not use an older object then.</param>
    internal void UpdateIdPlaceholder(Operation operation, Ttlv? response)
    {
        var createsKey = operation is Operation.Create or Operation.CreateKeyPair or Operation.ReKey;
        var storesObject = operation is Operation.Register or Operation.Import;
        if (createsKey || storesObject || operation is Operation.Locate or Operation.Check or Operation.Unknown)
        {
            var idTag = operation == Operation.CreateKeyPair ? KmipTag.PrivateKeyUniqueIdentifier : KmipTag.UniqueIdentifier;
            _placeholder = response?.All(idTag) is [var only] ? only.Text : null;
        }
    }
}
