namespace Strongroom.Store.Anchors;

/// <summary>A head that was committed, so that the store's history must contain it.</summary>
/// <param name="Witness">The id of the HSM, the KMS server or the backup that has this head, or <see cref="Own"/>.</param>
public sealed record WitnessedHead(string Witness, HeadId Head)
{
    /// <summary>Stands for the anchor of the process that opens the store.</summary>
    public const string Own = "(own)";

    public bool IsOwn => Witness == Own;

    public bool IsOfBackup => Witness.StartsWith("backup-", StringComparison.Ordinal);

    /// <summary>Reads results of <see cref="ToString"/>, and skips other lines.</summary>
    public static WitnessedHead[] Parse(IEnumerable<string> lines) =>
        [
            .. from line in lines
            let words = line.Split(' ', 2)
            let head = HeadId.Parse(words[0])
            where words.Length == 2 && head is not null
            select new WitnessedHead(Witness: words[1], head.Value),
        ];

    public override string ToString() => $"{Head} {Witness}";
}
