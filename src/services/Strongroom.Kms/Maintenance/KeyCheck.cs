using System.Text;
using Strongroom.Files;

namespace Strongroom.Kms.Maintenance;

/// <summary>The check whether the HSMs can use all keys of the KMS. A request is a file of the server, so it outlasts a restart.</summary>
public sealed class KeyCheck(string folder)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _request = Path.Combine(folder, "check-keys");

    /// <summary>The file that lists the unusable keys. It exists only if there are any.</summary>
    public string ResultFile { get; } = Path.Combine(folder, "unusable-keys");

    public bool IsRequested => File.Exists(_request);

    /// <summary>The result of the last check: a line with the ARN and the cause for each unusable key.</summary>
    public IReadOnlyList<string> Unusable => File.Exists(ResultFile) ? File.ReadAllLines(ResultFile) : [];

    /// <summary>Requests a check. A KMS that serves begins it within a second.</summary>
    public void Ask() => File.WriteAllBytes(_request, []);

    /// <summary>Writes the result of a check, and then deletes the request.</summary>
    /// <param name="wasAsked">Whether a request was waiting when the check began.</param>
    internal void Answer(IReadOnlyList<string> unusable, bool wasAsked)
    {
        if (unusable.Count > 0)
        {
            DurableFile.Replace(ResultFile, Encoding.UTF8.GetBytes(string.Join('\n', unusable) + "\n"), OwnerOnly);
        }
        else
        {
            File.Delete(ResultFile);
        }

        if (wasAsked)
        {
            File.Delete(_request);
        }
    }
}
