using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Wire;

namespace Strongroom.WebConsole.Clusters;

internal static class ClusterPage
{
    public static async Task<Reply> ShowAsync(Visit visit)
    {
        var cluster = await ShownCluster.ReadAsync(visit);
        var chosenTab = cluster.IsNew ? "" : visit["tab"]; // A cluster that is being set up shows only its HSMs.
        var (tab, body, command) = chosenTab switch
        {
            "users" => ("Users", await WithLoginAsync(ClusterUsersTab.ShowAsync), "cloudhsm-cli user list"),
            "keys" => ("Keys", await WithLoginAsync(ClusterKeysTab.ShowAsync), "cloudhsm-cli key list --verbose"),
            "approvals" => ("Approvals", await WithLoginAsync(ApprovalsTab.ShowAsync), "cloudhsm-cli quorum token-sign list"),
            _ => ("HSMs", await ShowHsmsTabAsync(visit, cluster), $"aws cloudhsmv2 describe-clusters --filters clusterIds={cluster.Id}"),
        };
        var menu = Tabs(
            tab,
            ("HSMs", cluster.Address()),
            ("Users", cluster.Address("users")),
            ("Keys", cluster.Address("keys")),
            ("Approvals", cluster.Address("approvals"))
        );
        var trouble = cluster.Details.Text("StateMessage");
        var content = Join(When(trouble.Length > 0, Notice("bad", trouble)), cluster.IsNew ? ClusterSetup.Show(cluster) : menu, body);
        return new Page(ClusterListPage.Section, cluster.Name, content)
        {
            Parent = (ClusterListPage.Section, "clusters"),
            State = Badge(cluster.State),
            Watch = tab == "HSMs" ? cluster.Watch : "",
            Commands = [command],
        };

        Task<Html> WithLoginAsync(Func<Visit, ShownCluster, ClusterLogin, Task<Html>> show) => ClusterLoginForm.ShowTabOrLoginAsync(visit, cluster, show);
    }

    /// <summary>The dialog that adds an HSM. It proposes the zone with the fewest HSMs.</summary>
    public static Html AddHsmDialog(ShownCluster cluster, string buttonText)
    {
        var zonesOfHsms = cluster.Hsms.Select(hsm => hsm.Text("AvailabilityZone")).ToArray();
        string[] zones = [.. (cluster.Details["SubnetMapping"] as JsonObject ?? []).Select(subnet => subnet.Key)];
        var emptiest = zones.MinBy(zone => zonesOfHsms.Count(taken => taken == zone)) ?? "";
        return Form.Dialog(buttonText, "Add an HSM", cluster.FormAddress("change", "CreateHsm"), Field.Choice("Availability zone", "zone", zones, emptiest));
    }

    private static async Task<Html> ShowHsmsTabAsync(Visit visit, ShownCluster cluster)
    {
        var details = cluster.Details;
        var loads = (await visit.TryAsync("strongroom", "DescribeDeployment", [])).Items("Hsms");
        var days = details["BackupRetentionPolicy"].Text("Value");
        var versions = await Task.WhenAll(cluster.Hsms.Select(hsm => ShowVersionAsync(visit, cluster, hsm)));
        JsonNode? LoadOf(JsonNode hsm) => Array.Find(loads, load => load.Text("Hsm") == hsm.Text("HsmId"));
        var rows = cluster.Hsms.Zip(versions, (hsm, version) => Row(cluster, hsm, version, LoadOf(hsm)));
        string[] headings = ["HSM", "State", "Zone", "Address", "Version", "Load", "Action"];
        var hsms = Table(headings, rows, "The cluster has no HSM.");
        var retention = Field.Text("Days to keep backups", "days", days, "7 to 379");
        var warning = Hint("After this, its users and keys exist only in its backups.");
        var delete = Form.Danger(
            "Delete cluster",
            $"Delete {cluster.Id}?",
            cluster.FormAddress("change", "DeleteCluster"),
            warning,
            Field.Confirmation(cluster.Id)
        );
        var settings = Card(
            "Configuration",
            Facts(
                ("Cluster id", Id(cluster.Id)),
                ("Mode", details.Text("Mode")),
                ("Created", Time(details.Moment("CreateTimestamp"))),
                ("Backups", Link("backups", $"Kept for {days} days"))
            ),
            Form.Dialog("Rename", "Name the cluster", cluster.FormAddress("change", "TagResource"), Field.Text("Name", "name", cluster.Name)),
            Form.Dialog("Change retention", "Change how long backups are kept", cluster.FormAddress("change", "ModifyCluster"), retention),
            When(cluster.Hsms.Length == 0 && cluster.State != "DELETED", delete)
        );
        var add = When(!cluster.IsNew && cluster.State != "DELETED", AddHsmDialog(cluster, "Add HSM"));
        return Join(Card("HSMs", hsms, add), Columns(settings, CertificateCard(cluster)));
    }

    // Only the HSM knows its version and its FIPS module.
    private static async Task<Html?> ShowVersionAsync(Visit visit, ShownCluster cluster, JsonNode hsm)
    {
        if (cluster.IsNew || hsm.Text("State") != "ACTIVE" || !IPAddress.TryParse(IpAddressOf(hsm), out var address))
        {
            return null;
        }

        try
        {
            await using var anyHsm = await ClusterLogin.ConnectAsync(visit, cluster);
            await using var client = anyHsm.At(new IPEndPoint(address, HsmAddress.Port), TimeSpan.FromSeconds(3));
            var info = await client.GetClusterInfoAsync(visit.Cancel);
            var module = info.FipsProvider ? await client.CallAsync<GetFipsModuleRequest, GetFipsModuleReply>(new(), visit.Cancel) : default;
            var certificate = module.Certificate == 0 ? "" : $", certificate {module.Certificate}";
            return Below(info.Version, info.FipsProvider ? $"{module.Name} {module.Version}{certificate}" : "");
        }
        catch (Exception failed) when (failed is HsmUnreachableException or HsmRefusedException or HsmNotTrustedException or RefusalException)
        {
            return Quiet("Unknown");
        }
    }

    private static string IpAddressOf(JsonNode hsm) => hsm.Text("EniIp") + hsm.Text("EniIpV6"); // Only one is set.

    private static Html?[] Row(ShownCluster cluster, JsonNode hsm, Html? version, JsonNode? load)
    {
        var id = hsm.Text("HsmId");
        var effect =
            cluster.Hsms.Length == 1
                ? "This is the cluster's last HSM. No program can use the cluster's keys until you add another one."
                : "Programs continue with the other HSMs.";
        return
        [
            Id(id),
            Below(Badge(hsm.Text("State")), hsm.Text("StateMessage")),
            hsm.Text("AvailabilityZone"),
            Id(IpAddressOf(hsm)),
            version,
            load?["Sessions"] is null ? null : Below(Count(load.Number("Sessions"), "session"), Count(load.Number("Operations"), "operation")),
            Form.Danger(
                "Remove",
                $"Remove {id}?",
                cluster.FormAddress("change", "DeleteHsm", id),
                Hint(effect),
                Hint("Activity may no longer show this HSM's events. Its audit log stays on its machine, in DIR/audit-of-lost-hsms. To export it first, run:"),
                Code("cloudhsm-cli audit export --path audit-logs")
            ),
        ];
    }

    private static Html? CertificateCard(ShownCluster cluster)
    {
        if (cluster.Details["Certificates"].Text("ClusterCertificate") is not { Length: > 0 } pem)
        {
            return null;
        }

        using var certificate = X509Certificate2.CreateFromPem(pem);
        return Card(
            "Certificate",
            Facts(
                ("Issuer", certificate.Issuer),
                ("Expires", Time(certificate.NotAfter)),
                ("Subject", certificate.Subject),
                ("SHA-256", Id(certificate.GetCertHashString(HashAlgorithmName.SHA256)))
            ),
            LinkButton(ClusterSetup.AddressOf(cluster, "ClusterCertificate"), "Download")
        );
    }
}
