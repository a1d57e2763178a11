using System.Security.Cryptography;

namespace Strongroom.Deployment.Disk.Setup;

/// <summary>The files beside DIR on a pod's volume. The chart's files/start and its init container read the two marks.</summary>
public sealed class PodVolume(Layout layout)
{
    internal bool IsSetUp => File.Exists(PathOf("setup-done"));

    /// <summary>Makes the pod's next start move DIR aside. A running pod can't do that, because its second container has mounted DIR.</summary>
    public void BeginAgain() => PrivateFile.Write(PathOf("begin-again"), "");

    /// <summary>Writes the file that tells the pod's first process to continue as the supervisor.</summary>
    internal void MarkAsSetUp()
    {
        PrivateFile.Write(PathOf("setup-done"), "");
        File.Delete(PathOf("admission"));
    }

    /// <summary>Saves the cluster's answer to the HSM's join request, and returns the file and its hash.</summary>
    /// <remarks>It is needed until the pod is set up, because an HSM that has joined can't ask again.</remarks>
    /// <param name="admission">The answer. If null, the one that an interrupted run has saved is used.</param>
    internal (string File, string Sha256) KeepAdmission(string? admission)
    {
        var file = PathOf("admission");
        if (admission is not null)
        {
            PrivateFile.Write(file, admission);
        }

        return (file, Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(file))));
    }

    private string PathOf(string name) => Path.Combine(Path.GetDirectoryName(layout.Root)!, name);
}
