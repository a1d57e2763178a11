using Strongroom.EndToEnd.Tests.Machine;
using Strongroom.Faults;

namespace Strongroom.EndToEnd.Tests.Clusters;

/// <summary>The commands of docs/operate/roots-of-trust.md, on a cluster that begins with a key in a file.</summary>
[Trait("Suite", "stories")]
public sealed class RootOfTrustTests : IDisposable
{
    private readonly SimulatedTpm _tpm = new();
    private readonly Scratch _scratch = new();
    private readonly QuickstartDeployment _deployment = new();
    private readonly TestDeployment _restored = new();

    [Fact]
    public void Cluster_moves_to_a_tpm_grows_recovers_is_restored_and_is_zeroized()
    {
        // This program needs all three sessions of the TPM, so it runs before an HSM uses one.
        _tpm.Run("createek", "--ek-context=0x81010001", "--key-algorithm=rsa", "--format=pem", "--public", _scratch["ek.pem"]);

        var first = _deployment.OnlyHsm().GetProperty("hsm").GetString()!;
        Programs
            .Run(
                Path.Combine(Programs.Repository, "strongroom"),
                ["shares", "create", "--out", _scratch["shares"], "--holders", "ana,ben,cem", "--threshold", "2"]
            )
            .MustSucceed();
        var (ana, cem) = (File.ReadAllText(_scratch["shares/share-1-ana.txt"]), File.ReadAllText(_scratch["shares/share-3-cem.txt"]));
        _deployment.Strongroom("backup", "create").MustSucceed();
        var rootKey = File.ReadAllBytes(Path.Combine(_deployment.Dir, "hsms", first, "root.key"));
        _deployment.StrongroomWith(ana + cem, "root-of-trust", "set", "tpm2", "--tpm", _tpm.Device, "--share-set", _scratch["shares"]).MustSucceed();
        Assert.Equal(rootKey, File.ReadAllBytes(Path.Combine(_deployment.Dir, "backup-keys", $"{first}.root.key")));

        // A caller who has only the TPM must not remove the recovery shares.
        _deployment.StrongroomWith("my-own-passphrase\n", "root-of-trust", "set", "passphrase").MustFail("present recovery shares");

        // The new HSM takes the TPM and the recovery shares from the first one.
        var password = Path.Combine(_deployment.Dir, "customer", "admin.password");
        _deployment.Strongroom("hsm", "create", "--tpm", _tpm.Device, "--as-password-file", password).MustSucceed();
        _deployment.Strongroom("hsm", "restart", first).MustSucceed();
        Assert.Equal(["tpm2 active", "tpm2 active"], States(_deployment));
        var health = Programs.Run(Path.Combine(_deployment.Dir, "bin", "cloudhsm-cli"), ["cluster", "health"], _deployment.Variables).MustSucceed();
        Assert.Contains("\"root-of-trust\": \"tpm2\"", health.Output, StringComparison.Ordinal);

        _deployment.WaitForText("doctor", "PCR 7, into which this machine measures nothing");

        QuoteVerifiesOnlyIfTheCeremonyHasCertifiedTheTpm(first);
        QuoteChecksTheMakerOfTheTpm(first);
        RecoversFromChangedPcr(ana, cem);
        AcceptsOneOlderDiskWhileTheOtherHsmWrites(first, ana + cem, password);
        IsRestoredWithShares(ana + cem);

        _deployment.Strongroom("hsm", "zeroize", first).MustFail("--yes");
        Assert.Matches("(?s)This destroys the keys.*is zeroized", _deployment.Strongroom("hsm", "zeroize", first, "--yes").MustSucceed().Errors);
        Assert.Equal(2, _tpm.Entries);
        Assert.Contains("was zeroized", _deployment.Strongroom("unseal").MustSucceed().Errors, StringComparison.Ordinal);
        _deployment.Strongroom("hsm", "delete", first, "--as-password-file", password).MustSucceed();
        Assert.Equal(["tpm2 active"], States(_deployment));
        _deployment.Strongroom("cluster", "delete", _deployment.OnlyHsm().GetProperty("cluster").GetString()!, "--yes").MustSucceed();
        Assert.Equal(0, _tpm.Entries);
    }

    public void Dispose()
    {
        _restored.Dispose();
        _deployment.Dispose();
        _scratch.Dispose();
        _tpm.Dispose();
    }

    private static string[] States(TestDeployment deployment) =>
        [.. deployment.Status().GetProperty("hsms").EnumerateArray().Select(hsm => $"{hsm.GetProperty("root_of_trust")} {hsm.GetProperty("state")}")];

    private void QuoteVerifiesOnlyIfTheCeremonyHasCertifiedTheTpm(string older)
    {
        var newer = _deployment.Status().GetProperty("hsms").EnumerateArray().Select(hsm => hsm.GetProperty("hsm").GetString()!).Single(hsm => hsm != older);
        File.Copy(Path.Combine(_deployment.Dir, "ceremony", "owner-root.crt"), _scratch["owner-root.crt"]);
        var page = File.ReadAllText(Path.Combine(Programs.Repository, "docs", "operate/roots-of-trust.md"));
        var commands = string.Concat(page.Split("\n```sh\n").Skip(1).Select(block => block.Split("\n```")[0] + "\n"));
        _tpm.Extend(4);
        var measured = _tpm.Run("pcrread", "sha256:4").Split("0x")[1].Trim();
        Assert.Contains($"\"4\": \"{measured}\"", Shell($"HSM={newer}\n{commands}").MustSucceed().Output, StringComparison.OrdinalIgnoreCase);

        const string Verify = "cloudhsm-cli cluster quote verify --hardware-root owner-root.crt --path quote";
        Shell($"{Verify} --nonce 00").MustFail("another nonce");
        Shell($"truncate -s 0 quote/pcrs.bin; truncate -s 256 quote/pcrs.bin; {Verify}").MustFail("does not contain the values");
        Shell($"printf x >>quote/quote.bin; {Verify}").MustFail("was not made by the TPM");
        Shell("cloudhsm-cli cluster quote get --path quote").MustFail("--hsm-id");
        Shell($"cloudhsm-cli cluster quote get --path quote --hsm-id {older}; {Verify}").MustFail("has not certified this TPM");
    }

    // A simulated TPM has no maker. So a CA of this test certifies the endorsement key that tpm2_createek returns.
    private void QuoteChecksTheMakerOfTheTpm(string hsm)
    {
        var quote = $"cloudhsm-cli cluster quote get --hsm-id {hsm} --path quote --tpm-ca";
        var asAdmin = $"CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:$(cat {_deployment.Dir}/customer/admin.password) {quote}";
        Shell(
                """
                openssl req -x509 -newkey rsa:2048 -nodes -keyout maker.key -subj '/CN=TPM maker' -out maker.crt
                openssl pkey -in maker.key -pubout -out other.pem
                printf '%s\n' subjectAltName=critical,dirName:tpm keyUsage=critical,keyEncipherment extendedKeyUsage=2.23.133.8.1 [tpm] CN=model >extensions
                for key in ek other; do
                    openssl x509 -new -subj / -force_pubkey $key.pem -CA maker.crt -CAkey maker.key -extfile extensions -outform DER -out $key.der
                done
                """
            )
            .MustSucceed();
        Shell($"{asAdmin} maker.crt").MustFail("contains no certificate");

        _tpm.Run("nvdefine", "0x01C00002", "--size=1600", "--attributes=ownerwrite|authread|no_da");
        _tpm.Run("nvwrite", "0x01C00002", "--hierarchy=o", "--input", _scratch["other.der"]);
        Shell($"{asAdmin} maker.crt").MustFail("belongs to another TPM");

        _tpm.Run("nvwrite", "0x01C00002", "--hierarchy=o", "--input", _scratch["ek.der"]);
        Shell($"{asAdmin} owner-root.crt").MustFail("is not valid under");
        Assert.Contains("\"certified-by\": \"CN=TPM maker\"", Shell($"{asAdmin} maker.crt").MustSucceed().Output, StringComparison.Ordinal);

        // Without a stored endorsement key, the TPM derives it.
        _tpm.Run("evictcontrol", "--object-context=0x81010001");
        Shell($"{asAdmin} maker.crt").MustSucceed();
        _tpm.Run("nvundefine", "0x01C00002");
    }

    private Finished Shell(string script) => Programs.Run("bash", ["-euo", "pipefail", "-c", script], _deployment.Variables, folder: _scratch["."]);

    private void RecoversFromChangedPcr(string oneShare, string anotherShare)
    {
        _deployment.Strongroom("stop").MustSucceed();
        _tpm.Extend(7);
        _ = _deployment.Strongroom("up");
        Waiting.Until(
            () =>
                _deployment
                    .Status()
                    .GetProperty("hsms")
                    .EnumerateArray()
                    .All(hsm => hsm.GetProperty("cause").ToString().Contains("PCR 7 changed", StringComparison.Ordinal)),
            "both HSMs name the changed PCR"
        );
        Assert.Equal(2, _deployment.StrongroomWith(oneShare, "unseal").ExitCode);
        Assert.Equal(["tpm2 sealed", "tpm2 sealed"], States(_deployment));
        _deployment.StrongroomWith(anotherShare, "unseal").MustSucceed();
        Assert.Equal(["tpm2 active", "tpm2 active"], States(_deployment));
        string ListUnsealings() => _deployment.Strongroom("trail", "list", "--operation", "Unseal").Output;
        Waiting.Until(() => ListUnsealings().AsSpan().Count("Unseal") >= 2, "the trail has both commands");
        Assert.DoesNotContain("CommandFailed", ListUnsealings(), StringComparison.Ordinal);
        _deployment.WaitForText("doctor", "runs without its TPM");
        _deployment.Strongroom("root-of-trust", "set").MustSucceed();
        Assert.DoesNotContain("runs without its TPM", _deployment.Strongroom("doctor").Errors, StringComparison.Ordinal);
    }

    private void AcceptsOneOlderDiskWhileTheOtherHsmWrites(string hsm, string shares, string password)
    {
        const string ChangeStore = "cloudhsm-cli key generate-symmetric aes --key-length-bytes 32 --label any";
        var state = Path.Combine(_deployment.Dir, "hsms", hsm);
        _deployment.Strongroom("stop").MustSucceed();
        Shell($"cp -a {state} older").MustSucceed();
        _deployment.Strongroom("up").MustSucceed();
        Shell(ChangeStore).MustSucceed();
        _deployment.Strongroom("stop").MustSucceed();
        Shell($"rm -r {state}; mv older {state}").MustSucceed();
        _ = _deployment.Strongroom("up");
        _deployment.StrongroomWith(shares, "unseal").MustSucceed();
        Assert.Equal(["tpm2 active", "tpm2 unaccepted"], States(_deployment).Order(StringComparer.Ordinal));

        Shell(ChangeStore).MustSucceed();
        Assert.Contains(
            "epoch 3 has begun",
            _deployment.Strongroom("store", "accept", "--as-password-file", password).MustSucceed().Output,
            StringComparison.Ordinal
        );
        Shell(ChangeStore).MustSucceed();
        Waiting.Until(() => States(_deployment) is ["tpm2 active", "tpm2 active"], "the other HSM has restarted with the new epoch");

        var evidence = _deployment.Strongroom("evidence", "create", "--out", _scratch["evidence"], "--as-password-file", password);
        Assert.Equal(2, evidence.ExitCode);
        Assert.Contains("the disk was rolled back", evidence.Errors, StringComparison.Ordinal);
        Assert.Contains($"can open {hsm} and its backups: ana, ben, cem.", File.ReadAllText(_scratch["evidence/evidence.html"]), StringComparison.Ordinal);
        Assert.Equal(2, Shell("python3 evidence/verify-logs.py").ExitCode);
    }

    private void IsRestoredWithShares(string shares)
    {
        _deployment.Strongroom("backup", "create", "--without-kms", "--out", _scratch["backup"]).MustSucceed();
        string[] restore = ["restore", "--without-kms", "--backup", _scratch["backup"], "--ceremony", Path.Combine(_deployment.Dir, "ceremony")];
        _restored.Strongroom(restore).MustFail("for its shares");
        Assert.Contains(" restore --dir", _restored.StrongroomWith(shares, "unseal").MustSucceed().Output, StringComparison.Ordinal);

        // In one run, the same shares unseal the new HSM and open the backup.
        _restored.Strongroom("stop").MustSucceed();
        _restored.StrongroomWith(shares, restore).MustSucceed();
        Assert.Equal(["shares unaccepted"], States(_restored));
    }
}
