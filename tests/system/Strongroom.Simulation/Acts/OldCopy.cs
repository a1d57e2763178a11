namespace Strongroom.Simulation.Acts;

/// <summary>A copy of the whole disk, and what was true when it was made.</summary>
internal sealed record OldCopy(string Folder, Facts Facts, TimeSpan Made, BackupRules.Backup Backup, ulong Epoch)
{
    public bool HadShortRetention { get; set; }

    /// <summary>The machines that the deployment had.</summary>
    public required Host[] Hosts { get; init; }

    /// <summary>Whether the HSMs may have destroyed keys that the copy needs.</summary>
    public bool IsPastRetention => (Clock.Passed - Made).TotalDays >= (HadShortRetention ? 2 : 30);

    /// <summary>Returns where the copy has a file or folder of the disk.</summary>
    public string Of(string path) => Path.Combine(Folder, Path.GetRelativePath(Disk.Root, path));

    public override string ToString() => $"{Path.GetFileName(Folder)}, which is {(Clock.Passed - Made).TotalDays:0} days old";
}
