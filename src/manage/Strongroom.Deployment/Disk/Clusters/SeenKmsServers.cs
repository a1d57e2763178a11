namespace Strongroom.Deployment.Disk.Clusters;

/// <summary>
/// DIR/clusters/CLUSTER/seen-kms-servers: a line with the name and the state of each KMS server that this machine has
/// seen enrolled. A withdrawn name stays withdrawn, because each new enrolment has a new name.
/// </summary>
internal sealed class SeenKmsServers(Layout layout, ClusterId cluster)
{
    private const string Enrolled = " enrolled";
    private const string Withdrawn = " withdrawn";

    private readonly string _file = Path.Combine(layout.Cluster(cluster), "seen-kms-servers");

    public string[] ReadWithdrawn() => Read(Withdrawn);

    /// <summary>Stores the servers that are enrolled now. All other known servers count as withdrawn.</summary>
    public void Update(string[] enrolled)
    {
        var withdrawnEarlier = ReadWithdrawn();
        var withdrawnNow = Read(Enrolled).Except(enrolled);
        var withdrawn = withdrawnEarlier.Union(withdrawnNow).ToArray();
        var enrolledLines = enrolled.Except(withdrawn).Select(name => name + Enrolled);
        var lines = enrolledLines.Concat(withdrawn.Select(name => name + Withdrawn)).ToArray();
        if (lines.Length > 0)
        {
            PrivateFile.WriteIfChanged(_file, string.Join('\n', lines.Order(StringComparer.Ordinal)) + "\n");
        }
    }

    private string[] Read(string stateSuffix)
    {
        var lines = IfPresent.ReadText(_file)?.Split('\n') ?? [];
        var inState = lines.Where(line => line.EndsWith(stateSuffix, StringComparison.Ordinal));
        return [.. inState.Select(line => line[..^stateSuffix.Length])];
    }
}
