using Strongroom.EndToEnd.Tests.Machine;
using Strongroom.Faults;

namespace Strongroom.EndToEnd.Tests.Clusters;

/// <summary>docs/operate/external-keys.md: each kind of key unseals an HSM, is destroyed, and is replaced by the recovery shares.</summary>
[Trait("Suite", "stories")]
public sealed class ExternalKeyTests : IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly string _shares;

    public ExternalKeyTests()
    {
        string[] ceremony = ["shares", "create", "--out", _scratch["shares"], "--holders", "ana,ben,cem", "--threshold", "2"];
        Programs.Run(Path.Combine(Programs.Repository, "strongroom"), ceremony).MustSucceed();
        _shares = File.ReadAllText(_scratch["shares/share-1-ana.txt"]) + File.ReadAllText(_scratch["shares/share-3-cem.txt"]);
        WritePrivate("pin", SoftHsmToken.Pin);
    }

    private string[] ShareSet => ["--share-set", _scratch["shares"]];

    [Fact]
    public void SoftHsm_unseals_a_cluster_and_opens_its_backups_until_it_is_destroyed()
    {
        using var site = new Site();
        CreateSoftHsmKey();

        // OpenSC's spy logs each call, and passes it to SoftHSM.
        WritePrivate("env", $"SOFTHSM2_CONF={_scratch["softhsm2.conf"]}\nPKCS11SPY={SoftHsmToken.Module}\nPKCS11SPY_OUTPUT={_scratch["calls"]}");
        var root = Root("pkcs11", UriOf($"token={SoftHsmToken.Label};id=%01", "pkcs11-spy.so"));
        var hsm = site.OnlyHsm().GetProperty("hsm").GetString()!;
        site.Strongroom(SetRoot(root)).MustFail("needs recovery shares");
        site.Strongroom("root-of-trust", "set", "--external-key", "pkcs11:token=a?pin-value=1").MustFail("pin-source");
        site.StrongroomWith(_shares, [.. SetRoot(root), .. ShareSet]).MustSucceed();
        site.Strongroom("root-of-trust", "set", "--external-key", UriOf("token=mine;id=%01", "pkcs11-spy.so")).MustFail("present recovery shares");
        site.Strongroom("evidence", "create", "--out", _scratch["evidence"], "--as-password-file", Path.Combine(site.Dir, "customer", "admin.password"));
        Assert.Contains($"id=%01 can open {hsm}", File.ReadAllText(_scratch["evidence/evidence.html"]), StringComparison.Ordinal);
        site.Strongroom("backup", "create", "--without-kms", "--out", _scratch["backup"]).MustSucceed();
        Restore(site, "", root).MustSucceed();

        var cluster = site.OnlyHsm().GetProperty("cluster").GetString()!;
        site.Aws(
            """
            api = boto3.client('cloudhsmv2', **options)
            cluster = api.create_cluster(HsmType='hsm1.medium', SubnetIds=['subnet-0000000a'])['Cluster']['ClusterId']
            api.create_hsm(ClusterId=cluster, AvailabilityZone=api.meta.region_name + 'a')
            """
        );
        WaitForStates(site, "pkcs11 active", "pkcs11 uninitialized");
        WaitsForTheDeviceAndSendsAWrongPinOnce(site);

        Directory.Delete(_scratch["softhsm"], recursive: true);
        CreateSoftHsmKey();
        site.Strongroom("doctor").MustFail("whether the key was replaced");
        Recover(site, "whether the key was replaced");
        WaitForStates(site, "pkcs11 active", "pkcs11 uninitialized");
        Restore(site, _shares, root).MustSucceed();
        site.Strongroom("root-of-trust", "set", "--cluster", cluster).MustFail("Add --shares");
        site.StrongroomWith(_shares, "root-of-trust", "set", "--cluster", cluster, "--shares").MustSucceed();
        site.WaitForText("doctor", $"unseals {hsm}");
    }

    [Fact]
    public void Token_in_a_tpm_unseals_an_hsm_until_the_tpm_is_cleared()
    {
        using var tpm = new SimulatedTpm();
        using var site = new TestDeployment();
        WritePrivate(
            "env",
            $"TPM2_PKCS11_STORE={Directory.CreateDirectory(_scratch["store"]).FullName}\nTPM2_PKCS11_TCTI={tpm.Device}\nTPM2_PKCS11_BACKEND=esysdb"
        );
        var script = $$"""
            set -a; . ./env
            tool() { pkcs11-tool --module {{ModulePath("libtpm2_pkcs11.so")}} "$@"; }
            tool --init-token --label tpm --so-pin officer
            tool --token-label tpm --init-pin --login --so-pin officer --new-pin {{SoftHsmToken.Pin}}
            tool --token-label tpm --login --pin {{SoftHsmToken.Pin}} --keypairgen --key-type rsa:2048 --usage-decrypt --label 'root key'
            """;
        Programs.Run("bash", ["-euc", script], folder: _scratch["."]).MustSucceed();
        Programs.Run(Path.Combine(Programs.Repository, "strongroom"), ["ceremony", "create", "--out", _scratch["roots"], "--no-passphrase"]).MustSucceed();
        string[] create =
        [
            "cluster",
            "create",
            "--ceremony",
            _scratch["roots"],
            .. Root("pkcs11", UriOf("token=tpm;object=root%20key", "libtpm2_pkcs11.so")),
            .. ShareSet,
        ];
        site.Strongroom(create).MustFail("too few shares");
        site.StrongroomWith(_shares, create).MustSucceed();
        WaitForStates(site, "pkcs11 uninitialized");

        tpm.Run("clear");
        Recover(site, "the key pkcs11:token=tpm;object=root%20key can't be used");
        WaitForStates(site, "pkcs11 uninitialized");
    }

    [Fact]
    public void Kms_of_another_deployment_unseals_a_cluster_until_that_deployment_is_destroyed()
    {
        using var site = new TestDeployment();
        using (var other = new Site())
        {
            var arn = other.Aws("print(kms.create_key()['KeyMetadata']['Arn'])");
            WritePrivate("env", other.Lines("STRONGROOM_PKCS11_CONFIG"));
            var token = $"pkcs11:token={other.TokenLabel};id=%01?module-path={other.Module}&pin-source={_scratch["pin"]}";
            other.StrongroomWith(_shares, [.. SetRoot(Root("pkcs11", token)), .. ShareSet]).MustFail("can't unseal itself");
            WritePrivate("env", other.Lines("AWS_ENDPOINT_URL", "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY") + $"AWS_CA_BUNDLE={_scratch["ca.crt"]}");
            File.Copy(other.Variables["AWS_CA_BUNDLE"], _scratch["ca.crt"]);
            other.StrongroomWith(_shares, [.. SetRoot(Root("kms", arn)), .. ShareSet]).MustFail("can't unseal itself");

            Assert.Contains("unseal each other", Init(site, arn).MustSucceed().Errors, StringComparison.Ordinal);
            WaitForStates(site, "kms active", "kms active");
            other.Aws($"kms.disable_key(KeyId='{arn}')");
            var hsm = site.Status().GetProperty("hsms")[0].GetProperty("hsm").GetString()!;
            site.Strongroom("hsm", "restart", hsm).MustFail("DisabledException");
        }

        Recover(site, "does not answer");
        WaitForStates(site, "kms active", "kms active");
    }

    public void Dispose() => _scratch.Dispose();

    private static string ModulePath(string name) =>
        Directory.GetDirectories("/usr/lib", "*-linux-gnu").Select(folder => Path.Combine(folder, "pkcs11", name)).First(File.Exists);

    private static void WaitForStates(TestDeployment site, params string[] states) =>
        Waiting.Until(
            () =>
                site.Status()
                    .GetProperty("hsms")
                    .EnumerateArray()
                    .Select(hsm => $"{hsm.GetProperty("root_of_trust")} {hsm.GetProperty("state")}")
                    .Order(StringComparer.Ordinal)
                    .SequenceEqual(states),
            string.Join(", ", states)
        );

    private static void RestartSealed(TestDeployment site, string cause)
    {
        site.Strongroom("stop").MustSucceed();
        _ = site.Strongroom("up");
        Waiting.Until(
            () => site.Status().GetProperty("hsms").EnumerateArray().All(hsm => hsm.GetProperty("cause").ToString().Contains(cause, StringComparison.Ordinal)),
            $"each HSM is sealed, because: {cause}"
        );
    }

    private void WaitsForTheDeviceAndSendsAWrongPinOnce(Site site)
    {
        File.Delete(_scratch["calls"]);
        WritePrivate("pin", "mistyped");
        site.Strongroom("doctor").MustFail("CKR_PIN_INCORRECT");
        RestartSealed(site, "not sent again");
        Assert.Single(File.ReadLines(_scratch["calls"]), line => line.EndsWith("C_Login", StringComparison.Ordinal));

        var token = Directory.GetDirectories(_scratch["softhsm"]).Single();
        Directory.Move(token, _scratch["unplugged"]);
        WritePrivate("pin", SoftHsmToken.Pin);
        site.WaitForText("status", "The token is absent");
        Directory.Move(_scratch["unplugged"], token);
        WaitForStates(site, "pkcs11 active", "pkcs11 uninitialized");
    }

    private void Recover(TestDeployment site, string cause)
    {
        RestartSealed(site, cause);
        site.StrongroomWith(_shares, "unseal", "--shares").MustSucceed();
    }

    private Finished Restore(Site site, string input, string[] root)
    {
        using var restored = new TestDeployment();
        return restored.StrongroomWith(
            input,
            ["restore", "--without-kms", "--backup", _scratch["backup"], "--ceremony", Path.Combine(site.Dir, "ceremony"), .. root]
        );
    }

    private Finished Init(TestDeployment site, string arn)
    {
        WritePrivate("secret", "correct-horse-battery");
        WritePrivate("given-shares", _shares);
        var answers = $$"""
            { "organisation": "Example Ltd", "ceremony": "roots", "ceremony_passphrase_file": "secret", "ca": "ca", "mode": "NON_FIPS",
              "root_of_trust": "kms", "external_key": "{{arn}}", "external_key_env": "env", "share_set": "shares", "hsm_passphrase_file": "given-shares",
              "hsms": ["local", "local"], "admins": ["admin", "alice", "bob"], "admin_keys": "admins", "applications": ["app"], "kms": "local",
              "password_files": { "admin": "secret", "alice": "secret", "bob": "secret" }, "backups": "none" }
            """;
        return site.Strongroom("init", "--answers", _scratch.Write("answers.json", answers));
    }

    private void CreateSoftHsmKey()
    {
        string[] generate =
        [
            "--module",
            SoftHsmToken.Module,
            "--login",
            "--pin",
            SoftHsmToken.Pin,
            "--keypairgen",
            "--key-type",
            "rsa:2048",
            "--id",
            "01",
            "--usage-decrypt",
        ];
        Programs.Run("pkcs11-tool", generate, new SoftHsmToken(_scratch).Variables).MustSucceed();
    }

    private string UriOf(string key, string module) => $"pkcs11:{key}?module-path={ModulePath(module)}&pin-source={_scratch["pin"]}";

    private string[] Root(string kind, string key) => ["--root-of-trust", kind, "--external-key", key, "--external-key-env", _scratch["env"]];

    // This command takes the kind as an argument, without --root-of-trust.
    private static string[] SetRoot(string[] root) => ["root-of-trust", "set", .. root[1..]];

    private void WritePrivate(string name, string text) =>
        File.SetUnixFileMode(_scratch.Write(name, text + "\n"), UnixFileMode.UserRead | UnixFileMode.UserWrite);

    private sealed class Site : QuickstartDeployment
    {
        public string Lines(params string[] names) => string.Concat(names.Select(name => $"{name}={Variables[name]}\n"));

        public string Aws(string python)
        {
            const string Start = "import boto3, os\noptions = {'endpoint_url': os.environ['AWS_ENDPOINT_URL']}\nkms = boto3.client('kms', **options)\n";
            return Programs.Run("/usr/bin/python3", ["-c", Start + python], Variables).MustSucceed().Output.Trim();
        }
    }
}
