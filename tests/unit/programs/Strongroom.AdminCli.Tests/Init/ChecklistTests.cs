using Strongroom.AdminCli.Init;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Stories;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.AdminCli.Tests.Init;

[Collection(typeof(AloneInProcess))]
public sealed class ChecklistTests
{
    private static readonly InitAnswers Plain = new()
    {
        Ceremony = "/vault/roots",
        Ca = "/vault/ca",
        RootOfTrust = "passphrase",
        Hsms = ["local"],
        Admins = ["alice"],
        AdminKeys = "/vault/admins",
        Applications = ["web"],
        Kms = "local",
        Backups = "/backups",
    };

    private static readonly InitAnswers InS3 = Plain with { Backups = "s3://b", S3Credentials = "/key", S3Endpoint = "amazon" };

    private static readonly InitAnswers Reachable = Plain with { Hsms = ["local", "192.0.2.1"] };

    // A text, answers with which it is shown, and the nearest answers with which it is not.
    private static readonly (string Text, InitAnswers With, InitAnswers Without)[] Cases =
    [
        ("and the cluster's CA: /vault/roots and /vault/ca.", Plain, Plain with { Ca = "elsewhere" }),
        ("alice: take /vault/admins/alice.key", Plain, Plain with { Admins = ["bob"] }),
        ("they are on this machine only", Plain with { Backups = "none" }, Plain),
        ("finds the backups: --repository /backups --region-key /vault/backups.key\n", Plain, InS3),
        ("--s3-region us-east-1 --s3-credentials /key --region-key", InS3, InS3 with { S3Ca = "/ca" }),
        ("--s3-endpoint", InS3 with { S3Endpoint = "https://s3.test" }, InS3),
        ("keep a copy of /key and of /ca away", InS3 with { S3Ca = "/ca" }, InS3),
        ("Access to S3", InS3, Plain),
        ("Identity CAs: /vault/roots. You", Plain with { Ca = "elsewhere" }, Plain),
        ("needs those of 3 admins", Plain with { Approvals = 3 }, Plain),
        ("they go to /backups. Keep /vault/backups.key separate", Plain, Plain with { Backups = "none" }),
        ("--s3-credentials /key --s3-ca /ca --region-key", InS3 with { S3Ca = "/ca" }, InS3),
        ("/customer/web.env to this application only", Plain, Plain with { Applications = ["shop"] }),
        ("/customer/shop.env to this application only", Plain with { Applications = ["web", "shop"] }, Plain),
        ("-a 192.0.2.1 192.0.2.2 --hsm-ca-cert", Plain with { Hsms = ["192.0.2.1", "192.0.2.2"] }, Reachable),
        ("/customer/web.env\n", Plain, Plain with { Applications = [] }),
        ("/env\n  $ aws kms", Plain, Plain with { Applications = [] }),
        ("/customer/web.bundle:", Reachable with { Machine = "a" }, Reachable),
        ("/client/customerCA.crt:", Reachable, Plain),
        ("The FIPS module", Plain with { FipsModule = "/fips.so" }, Plain with { FipsModule = "none" }),
        ("its access key for the KMS", Plain, Plain with { Kms = "none" }),
        ("--alias-name alias/web", Plain, Plain with { Kms = "none" }),
        ("If web runs on this machine", Plain, Plain with { Applications = [] }),
        ("After each start of this machine:", Plain, Plain with { RootOfTrust = "file" }),
        (" up --dir", Plain, Plain with { RootOfTrust = "tpm2" }),
        (" unseal --dir", Plain, Plain with { RootOfTrust = "kms" }),
        ("The HSMs' root keys", Plain with { RootOfTrust = "file" }, Plain),
        ("The shares: each holder", Plain with { RootOfTrust = "shares", ShareSet = "/shares" }, Plain),
        ("The passphrase of the HSMs", Plain, Plain with { RootOfTrust = "shares", ShareSet = "/shares" }),
        ("configure-pkcs11 -a 192.0.2.1 --hsm-ca-cert", Reachable, Reachable with { Machine = "a" }),
        ("configure-pkcs11", Reachable, Plain),
        ("strongroom connect web.bundle", Reachable with { Machine = "a" }, Reachable),
        ("configure-pkcs11", Reachable with { Machine = "a", Applications = [] }, Reachable with { Machine = "a" }),
        ("bob: take /vault/admins/bob.key", Plain with { Admins = ["alice", "bob"] }, Plain),
        ("use web.bundle beside it", Plain, Plain with { Applications = ["shop"] }),
        ("/regions to another one every day", Plain with { Backups = "none" }, Plain),
        ("s3://b --s3-endpoint https://s3.test --s3-region", InS3 with { S3Endpoint = "https://s3.test" }, InS3),
        ("--s3-region eu-west-1", InS3 with { S3Region = "eu-west-1" }, InS3),
        ("--repository '/my backups'", Plain with { Backups = "/my backups" }, Plain),
        ("keep a copy of /key away", InS3, InS3 with { S3Ca = "/ca" }),
        ("The FIPS module", Plain with { FipsModule = "/fips.so" }, Plain),
        ("keep a copy of /fips.so or", Plain with { FipsModule = "/fips.so", FipsConfig = "/fips.cnf" }, Plain),
    ];

    [Fact]
    public async Task Item_is_listed_only_when_the_answers_need_it()
    {
        using var folder = new TemporaryDirectory();
        using var process = new StoryProcess(folder.Path, new Dictionary<string, string>());

        foreach (var (text, shown, hidden) in Cases)
        {
            Assert.Contains(text, await ShowAsync(shown), StringComparison.Ordinal);
            Assert.DoesNotContain(text, await ShowAsync(hidden), StringComparison.Ordinal);
        }

        var plain = await ShowAsync(Plain);
        Assert.Contains("The passphrase of the identity CAs: keep it separate", plain, StringComparison.Ordinal);
        Assert.Contains("with a copy of cluster.bundle beside it", plain, StringComparison.Ordinal);
        Assert.Contains($" status --dir {folder.Path}\n", plain, StringComparison.Ordinal);

        async Task<string> ShowAsync(InitAnswers answers)
        {
            var output = new CommandOutput();
            await output.CollectAsync(() =>
            {
                new Checklist(new Layout(folder.Path), answers).Show();
                return Task.FromResult(0);
            });
            return output.Results;
        }
    }
}
