using System.Formats.Cbor;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Joining;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Manage.Tests.Deployment.Clients.Credentials;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Wire;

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
                    new MachineAdmission(layout, new(layout, Cluster), TimeProvider.System).BuildCheckedRecord(
                        new("", machine, application, application.RootOfTrust!, [1])
                    )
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

    [Theory]
    [InlineData(null, "")]
    [InlineData("kms-1", "; enrol kms-1 1 alice")]
    public async Task Member_admits_the_hsm_and_its_server_and_passes_on_its_settings(string? server, string enrolment)
    {
        await using var site = new ScriptedServingHsm();
        File.WriteAllText(site.Layout.HsmSettings(site.Hsm.Deployed.Id), """{"zeroizeAfterFailedUnseals":5}""");
        site.Note(
            (AdmitRemoteHsmRequest asked) =>
                $"admit {asked.OwnerCertificate} {asked.ManufacturerCertificate} {asked.OwnerRoot} {asked.ManufacturerRoot} {asked.Words[0].User}",
            new AdmitRemoteHsmReply(new byte[] { 7 })
        );
        site.Note((ChangeKmsServerRequest asked) => $"enrol {asked.Name} {asked.PublicKey.Span[0]} {asked.Words[0].User}", new ChangeKmsServerReply(1));
        var application = Valid with { KmsServer = server, RootOfTrust = "file", UnchosenRootOfTrust = "file" };
        WireAdminWord[] admins = [new("alice", default, default)];
        var admission = new HsmAdmission(site.Layout, site.Cluster with { Created = DateTimeOffset.UnixEpoch });

        var sent = await admission.AdmitAsync(application, new("a", "b", "c", "d"), admins, TestContext.Current.CancellationToken);

        Assert.Equal($"admit a b c d alice{enrolment}", site.Calls);
        Assert.Equal(
            new SentAdmission(Valid.Cluster, "NON_FIPS", DateTimeOffset.UnixEpoch, Valid.Hsm, "a", "b", sent.Admission),
            sent with
            {
                Settings = null,
            }
        );
        Assert.Equal("07", Convert.ToHexString(sent.Admission));
        Assert.Equal("""{"zeroizeAfterFailedUnseals":5}""", sent.Settings?.Json);
        Assert.Equal(server is not null, HsmAdmission.OperationsOf(application).EndsWith("kms-1 with the identity 01", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Host_with_servers_needs_a_KMS_and_the_approvals_and_gets_the_endpoint()
    {
        var (file, cancel) = (_directory["admission"], TestContext.Current.CancellationToken);
        await using var site = new ScriptedServingHsm();
        await using var kms = new ScriptedKms(site.Layout);
        var host = new HostAdmission(site.Layout, site.Folder, site.Time) { Waits = false };
        var pems = Enumerable.Range(1, 4).Select(number => PemEncoding.WriteString("CERTIFICATE", [(byte)number]) + "\n").ToArray();
        var missing = 1UL;
        site.Hsm.On<OpenRequestRequest, OpenRequestReply>(asked =>
        {
            site.Note($"open {asked.Acts == HsmAdmission.OperationsOf(Valid) && asked.Question == Valid.IdentityRequest}");
            return new([new WirePendingRequest(1, "id", 0, asked.Acts, asked.Question, string.Concat(pems), "", missing--, false)]);
        });
        site.Note((AdmitRemoteHsmRequest asked) => $"admit {asked.Words.Length}", new AdmitRemoteHsmReply(new byte[] { 7 }));
        site.Note((ChangeKmsServerRequest asked) => $"enrol {asked.Name}", new ChangeKmsServerReply(1));

        Assert.StartsWith("This machine has no KMS", await RefusalAsync());
        kms.Create();
        new KmsFiles(site.Layout).Write(new(1, "cluster-zzzzzzzzzzz", "a"));
        Assert.StartsWith("This machine has no KMS", await RefusalAsync());
        new KmsFiles(site.Layout).Write(new(1, Valid.Cluster, "a"));
        Assert.EndsWith("waits for 1 admin.", await RefusalAsync());
        var sent = SentFile.Read(file, await host.RunAsync(Valid, file, cancel), SentJson.Default.SentAdmission);

        Assert.Equal("open True; open True; admit 1; enrol kms-1", site.Calls);
        Assert.Equal((pems[0], pems[1]), (sent.OwnerCertificate, sent.ManufacturerCertificate));
        Assert.Equal(new EndpointFiles(site.Layout).Read()!.Url, sent.Endpoint?.Url);

        missing = 1;
        await new HostAdmission(site.Layout, site.Folder, site.Time).RunAsync(Valid, file, cancel);
        Assert.Contains("waits for 1 admin.", site.Printed);

        File.Delete(new EndpointFiles(site.Layout).RecordFile);
        Assert.StartsWith("This machine has no KMS", await RefusalAsync());

        async Task<string> RefusalAsync() => (await Assert.ThrowsAsync<RefusalException>(() => host.RunAsync(Valid, file, cancel))).Message;
    }

    [Fact]
    public async Task Admission_with_the_identity_CAs_enrols_no_server()
    {
        await using var site = new ScriptedServingHsm();
        var file = site.Folder.PathOf("admission");
        new CeremonyRoots(_directory.Path).Create("Example", [], site.Time.GetUtcNow());
        site.Note((AdmitRemoteHsmRequest asked) => $"admit {asked.Words[0].User}", new AdmitRemoteHsmReply(new byte[] { 7 }));
        site.Note((ChangeKmsServerRequest _) => "enrol", new ChangeKmsServerReply(1));
        var host = new HostAdmission(site.Layout, site.Folder, site.Time);

        var sha256 = await host.AdmitAsync(Valid, _directory.Path, default, [new("alice", default, default)], file, TestContext.Current.CancellationToken);

        Assert.Equal("admit alice", site.Calls);
        Assert.Null(SentFile.Read(file, sha256, SentJson.Default.SentAdmission).Endpoint);
    }

    [Fact]
    public void Application_is_refused_for_another_cluster_and_when_a_part_is_empty_or_unreadable()
    {
        var admission = new HsmAdmission(new Layout(_directory.Path), Cluster);

        Assert.EndsWith("its cluster is wrong.", RefusalOf(Valid with { Cluster = "cluster-zzzzzzzzzzz" }));
        Assert.EndsWith("its KMS server is wrong.", RefusalOf(Valid with { KmsServer = "" }));
        Assert.EndsWith("its KMS server is wrong.", RefusalOf(Valid with { KmsKey = [] }));
        Assert.EndsWith("id or cluster is wrong.", RefusalOf(Valid with { Application = [1] }));
        Assert.EndsWith("its KMS server is wrong.", RefusalOf(Valid with { KmsKey = null }));
        Assert.EndsWith("its address is wrong.", RefusalOf(Valid with { Address = "host" }));
        Assert.EndsWith("or cluster is wrong.", RefusalOf(Valid with { Application = CreateApplication(format: 2) }));
        Assert.EndsWith("or cluster is wrong.", RefusalOf(Valid with { Application = CreateApplication("other") }));

        string RefusalOf(SentApplication sent) => Assert.Throws<RefusalException>(() => admission.Check(sent)).Message;
    }

    [Theory]
    [InlineData("file", null)]
    [InlineData("shares", "shares")]
    public void Other_root_of_trust_is_accepted_when_it_is_chosen_or_not_a_file(string root, string? unchosen)
    {
        using var machine = new MachineFolder();
        machine.AddHsm(root: "passphrase");
        var application = Valid with { RootOfTrust = root, UnchosenRootOfTrust = unchosen };

        Assert.Null(Record.Exception(() => new HsmAdmission(machine.Layout, machine.Cluster).Check(application)));
    }

    public void Dispose() => _directory.Dispose();

    private static string CreateRequest()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        return new CertificateRequest("CN=hsm", key, HashAlgorithmName.SHA384).CreateSigningRequestPem();
    }

    // Only the member verifies the signature and reads the later fields.
    private static byte[] CreateApplication(string? cluster = null, int format = 1)
    {
        var (content, statement) = (new CborWriter(), new CborWriter());
        content.WriteStartArray(5);
        content.WriteInt32(format);
        content.WriteTextString(cluster ?? Cluster.Cluster);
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
