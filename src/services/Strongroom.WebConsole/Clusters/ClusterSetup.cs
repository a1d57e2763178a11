using System.Text;

namespace Strongroom.WebConsole.Clusters;

/// <summary>The steps from a new cluster to an active one. The cluster's state determines the step, so people can leave and continue later.</summary>
internal static class ClusterSetup
{
    private static readonly string[] Steps = ["Create an HSM", "Sign the certificate", "Activate"];

    private static readonly string[] Certificates =
    [
        "ClusterCsr",
        "ClusterCertificate",
        "HsmCertificate",
        "AwsHardwareCertificate",
        "ManufacturerHardwareCertificate",
    ];

    public static string AddressOf(ShownCluster cluster, string certificate) => To("cluster/certificate", ("id", cluster.Id), ("name", certificate));

    public static Html Show(ShownCluster cluster)
    {
        var (step, body) = cluster switch
        {
            { State: "INITIALIZED" } => (2, ShowActivationStep(cluster)),
            _ when cluster.Details["Certificates"]?["ClusterCsr"] is not null => (1, ShowSigningStep(cluster)),
            { Hsms: [] } => (0, ShowFirstHsmStep(cluster)),
            { Watch: "" } => (0, Hint("The HSM does not serve. Its state is shown below.")), // No state is changing.
            _ => (0, Hint("The HSM is starting. This page continues by itself.")),
        };
        var steps = Steps.Select((name, index) => H($"<li{When(index == step, $" aria-current=\"step\"")}>{name}</li>"));
        return Card("Set up the cluster", $"""<ol class="steps">{steps}</ol>{body}""");
    }

    public static async Task<Reply> DownloadAsync(Visit visit)
    {
        var cluster = await ShownCluster.ReadAsync(visit);
        var name = visit["name"];
        var pem = Certificates.Contains(name) ? cluster.Details["Certificates"].Text(name) : "";
        var extension = name == "ClusterCsr" ? "csr" : "crt";
        return pem.Length > 0
            ? new Download($"{cluster.Id}_{name}.{extension}", "application/x-pem-file", Encoding.UTF8.GetBytes(pem))
            : throw new RefusedException($"{cluster.Id} has no {name} in its current state.");
    }

    public static async Task<Reply> ActivateAsync(Visit visit)
    {
        var cluster = await ShownCluster.ReadAsync(visit);
        var password = visit.NewPassword();
        await using var client = await ClusterLogin.ConnectAsync(visit, cluster);
        var code = cluster.Details.Text("PreCoPassword").OrNull() ?? visit["code"];
        await client.ActivateAsync(Encoding.UTF8.GetBytes(code), Encoding.UTF8.GetBytes(password), visit.Cancel);
        return new Done(cluster.Address(), "The cluster is active. Log in as admin under Users, and create a second admin.");
    }

    private static Html ShowFirstHsmStep(ShownCluster cluster) =>
        Join(
            Hint("The first HSM generates the cluster's key and a certificate signing request (CSR)."),
            Actions(ClusterPage.AddHsmDialog(cluster, "Create the first HSM"))
        );

    private static Html ShowSigningStep(ShownCluster cluster) =>
        Join(
            Hint(
                "Download the CSR and sign it with your CA. Keep the CA's private key away from this server. The other three certificates prove which HSM made the CSR."
            ),
            Actions([LinkButton(AddressOf(cluster, "ClusterCsr"), "Download CSR"), .. Certificates[2..].Select(name => Link(AddressOf(cluster, name), name))]),
            Code($"openssl x509 -req -days 3652 -in {cluster.Id}_ClusterCsr.csr -CA customerCA.crt -CAkey customerCA.key -CAcreateserial -out cluster.crt"),
            H(
                $"<details><summary>If you have no CA yet</summary>{Code("openssl req -x509 -newkey rsa:3072 -days 3652 -subj '/CN=Example Ltd HSM CA' -keyout customerCA.key -out customerCA.crt")}</details>"
            ),
            Form.Of(
                cluster.FormAddress("change", "InitializeCluster"),
                Form.Submit("Upload and initialize"),
                Field.File("Signed cluster certificate", "certificate"),
                Field.File("Certificate of your CA", "anchor")
            )
        );

    private static Html ShowActivationStep(ShownCluster cluster) =>
        Form.Of(
            To("cluster/activate", cluster.Id),
            Form.Submit("Activate"),
            Hint("Choose the password of the cluster's first user, admin. Only another admin can replace it if you lose it."),
            When(cluster.Details["PreCoPassword"] is null, Field.Text("Activation code", "code", hint: "The command that created the cluster has shown it.")),
            Field.NewPassword()
        );
}
