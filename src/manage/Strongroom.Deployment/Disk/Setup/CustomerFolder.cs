using System.Text;

namespace Strongroom.Deployment.Disk.Setup;

/// <summary>DIR/customer: the files with which <c>init</c> and <c>quickstart</c> claim a new cluster.</summary>
public sealed class CustomerFolder(Layout layout)
{
    /// <summary>The cluster's request, for a CA on another machine.</summary>
    internal string RequestFile => PathOf("cluster.csr");

    /// <summary>Where the operator puts the certificate that this CA has signed.</summary>
    internal string SignedFile => PathOf("cluster.crt");

    /// <summary>Where the operator puts the certificate of this CA.</summary>
    internal string AuthorityFile => PathOf("cluster-ca.crt");

    // Contains the cluster's id until its activation code is stored. A cluster of `cluster create` has no stored code either, but its user has seen the code.
    private string UnfinishedFile => PathOf("unfinished-cluster");

    public string PasswordFile(string user) => PathOf($"{user}.password");

    public bool HasPassword(string user) => File.Exists(PasswordFile(user));

    public byte[] ReadPassword(string user) => Encoding.UTF8.GetBytes(File.ReadAllText(PasswordFile(user)).Trim());

    public void WritePassword(string user, string password) => PrivateFile.Write(PasswordFile(user), password + "\n");

    /// <summary>Copies the certificate of an identity CA from DIR/ceremony.</summary>
    /// <param name="root">owner or manufacturer.</param>
    public void CopyRootCertificate(string root) => File.Copy(Path.Combine(layout.Ceremony, $"{root}-root.crt"), PathOf($"{root}-root.crt"), overwrite: true);

    internal void WriteRequest(string pem) => PrivateFile.Write(RequestFile, pem, PrivateFile.Everyone);

    /// <returns>Null until the operator has provided both files.</returns>
    internal (string Certificate, string Authority)? ReadSignedCertificate() =>
        File.Exists(SignedFile) && File.Exists(AuthorityFile) ? (SavedText.ReadPemFile(SignedFile), SavedText.ReadPemFile(AuthorityFile)) : null;

    internal bool IsUnfinished(DeployedCluster cluster) => IfPresent.ReadText(UnfinishedFile) == cluster.Cluster;

    internal void MarkUnfinished(DeployedCluster cluster) => PrivateFile.Write(UnfinishedFile, cluster.Cluster);

    internal void DeleteUnfinishedMark() => File.Delete(UnfinishedFile);

    private string PathOf(string name) => Path.Combine(layout.Customer, name);
}
