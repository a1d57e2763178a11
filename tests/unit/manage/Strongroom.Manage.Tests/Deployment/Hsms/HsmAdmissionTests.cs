using System.Formats.Cbor;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Joining;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Manage.Tests.Deployment.Hsms;

/// <summary>Each way to add an HSM refuses the same applications, before it asks an HSM or an admin.</summary>
public sealed class HsmAdmissionTests : IDisposable
{
    private const string OtherOperation = "\nwithdraw hsm-bbbbbbbbbbb from cluster-abcdefghijk";

    private static readonly DeployedCluster Cluster = new("cluster-abcdefghijk", "NON_FIPS", default) { Member = new("a", "192.0.2.1", "store") };

    private static readonly SentApplication Valid = new(Cluster.Cluster, "hsm-abcdefghijk", "192.0.2.2", CreateRequest(), CreateApplication())
    {
        RootOfTrust = "passphrase",
        KmsServer = "kms-1",
        KmsKey = [1],
    };

    private static readonly Dictionary<string, SentApplication> Wrong = new()
    {
        ["its id"] = Valid with { Hsm = Valid.Hsm + OtherOperation },
        ["its address"] = Valid with { Address = "fe80::1%" + OtherOperation },
        ["its address, id"] = Valid with { Address = "192.0.2.3" },
        ["id or cluster"] = Valid with { Hsm = "hsm-ccccccccccc" },
        ["its root of trust"] = Valid with { RootOfTrust = "tpm2" + OtherOperation },
        ["its identity"] = Valid with { IdentityRequest = "none" },
        ["its KMS server"] = Valid with { KmsServer = "kms-1" + OtherOperation },
        ["anyone who copies"] = Valid with { RootOfTrust = "file", UnchosenRootOfTrust = "file" },
    };

    private readonly TemporaryDirectory _directory = new();

    public static MatrixTheoryData<string, string> Cases => new(["hsm add", "host admit and the pool", "host admit with servers", "join"], Wrong.Keys);

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Wrong_application_is_refused(string way, string cause)
    {
        var (layout, application, cancel) = (new Layout(_directory.Path), Wrong[cause], TestContext.Current.CancellationToken);
        DeploymentFile.Change(layout, record =>
            record with
            {
                Clusters = [Cluster],
                Hsms = [new("hsm-bbbbbbbbbbb", Cluster.Cluster, "127.0.0.1", "passphrase", "a")],
            }
        );
        var host = new HostAdmission(layout, ProgressReport.Ignored, TimeProvider.System);
        var machine = new Machine("b", "b", application.Address, "", "store") { KmsServer = application.KmsServer };

        var refusal = await Assert.ThrowsAsync<RefusalException>(() =>
            way switch
            {
                "hsm add" => new HsmAdmission(layout, Cluster).AdmitAsync(application, null!, [], cancel),
                "host admit and the pool" => host.AdmitAsync(application, "", default, [], "", cancel),
                "host admit with servers" => host.RunAsync(application, "", cancel),
                _ => Task.FromResult(
                    new MachineAdmission(layout, new(layout, Cluster), TimeProvider.System).Check(new("", machine, application, application.RootOfTrust!, [1]))
                ),
            }
        );

        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Approvers_of_a_pod_see_its_address_and_its_root_of_trust() =>
        Assert.StartsWith(
            "add the HSM hsm-abcdefghijk at 192.0.2.2, with the root of trust passphrase\nadmit ",
            HsmAdmission.OperationsOf(Valid),
            StringComparison.Ordinal
        );

    public void Dispose() => _directory.Dispose();

    private static string CreateRequest()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        return new CertificateRequest("CN=hsm", key, HashAlgorithmName.SHA384).CreateSigningRequestPem();
    }

    // Only the member verifies the signature and reads the later fields.
    private static byte[] CreateApplication()
    {
        var (content, statement) = (new CborWriter(), new CborWriter());
        content.WriteStartArray(5);
        content.WriteInt32(1);
        content.WriteTextString(Cluster.Cluster);
        content.WriteTextString("hsm-abcdefghijk");
        content.WriteByteString([]);
        content.WriteTextString("192.0.2.2");
        content.WriteEndArray();
        statement.WriteStartArray(1);
        statement.WriteByteString(content.Encode());
        statement.WriteEndArray();
        return statement.Encode();
    }
}
