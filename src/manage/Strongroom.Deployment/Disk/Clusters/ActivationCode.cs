using System.Text;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Disk.Clusters;

/// <summary>A cluster's one-time activation code, for commands that create a cluster and activate it later.</summary>
/// <remarks>The HSM shows the code only once, so it is stored in DIR/customer until the activation.</remarks>
public sealed class ActivationCode(Layout layout)
{
    private string CodeFile => Path.Combine(layout.Customer, "activation-code");

    public bool IsSaved => File.Exists(CodeFile);

    public void Save(string code) => PrivateFile.Write(CodeFile, code + "\n");

    /// <exception cref="RefusalException">The code was not stored, because another command created the cluster and showed the code to its user.</exception>
    public byte[] Read(DeployedCluster cluster)
    {
        if (!IsSaved)
        {
            throw new RefusalException(
                $"{cluster.Cluster} waits for its activation code, which is not in {CodeFile}.",
                $"If you have the code:\n{OwnCommand.In(layout, "cluster activate", "--cluster", cluster.Cluster)}\nIf nobody has it, nobody has used the cluster. Delete it, then repeat this command:\n{OwnCommand.In(layout, "cluster delete", cluster.Cluster)}"
            );
        }

        return Encoding.UTF8.GetBytes(File.ReadAllText(CodeFile).Trim());
    }

    /// <summary>Deletes the code. After the activation it has no use.</summary>
    public void Delete() => File.Delete(CodeFile);
}
