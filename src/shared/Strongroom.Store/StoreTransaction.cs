namespace Strongroom.Store;

/// <summary>A transaction. If all compares are true, all operations are made as one commit; otherwise none.</summary>
public sealed record StoreTransaction(IReadOnlyList<StoreCompare> Compares, IReadOnlyList<StoreOperation> Operations)
{
    /// <summary>Checks the limits of <see cref="StoreLimits"/>, so that every store refuses the same transactions.</summary>
    /// <exception cref="ArgumentException">The transaction exceeds a limit, or writes a path twice.</exception>
    public void Validate()
    {
        if (Operations.Count is 0 or > StoreLimits.Operations || Compares.Count > StoreLimits.Operations)
        {
            throw new ArgumentException(
                $"A transaction must have 1 to {StoreLimits.Operations} operations and at most as many compares; this one has {Operations.Count} and {Compares.Count}."
            );
        }
        var paths = new HashSet<string>(Operations.Count, StringComparer.Ordinal);
        var bytes = 0L;
        foreach (var operation in Operations)
        {
            var length = operation.Path.Length;
            bytes += length + (operation.Value?.Length ?? 0);
            if (length is 0 or > StoreLimits.PathLength || operation.Path.AsSpan().ContainsAnyExceptInRange(' ', '~'))
            {
                throw new ArgumentException($"A path must have 1 to {StoreLimits.PathLength} printable ASCII characters; '{operation.Path}' has {length}.");
            }
            if (!paths.Add(operation.Path))
            {
                throw new ArgumentException($"A transaction can write a path only once; '{operation.Path}' occurs twice.");
            }
        }
        if (bytes > StoreLimits.TransactionBytes)
        {
            throw new ArgumentException($"A transaction can have at most {StoreLimits.TransactionBytes} bytes; this one has {bytes}.");
        }
    }
}
