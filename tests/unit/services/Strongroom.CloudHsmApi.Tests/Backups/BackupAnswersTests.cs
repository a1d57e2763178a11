using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Setup.Init;

namespace Strongroom.CloudHsmApi.Tests.Backups;

public sealed class BackupAnswersTests
{
    private static readonly InitAnswers First = new() { Backups = "s3://vault/site", S3Credentials = "/credentials" };

    [Theory]
    [InlineData("nothing", true, true)]
    [InlineData("s3_ca", true, false)]
    [InlineData("s3_credentials", true, true)]
    [InlineData("s3_endpoint", true, false)]
    [InlineData("prefix", true, true)]
    [InlineData("bucket", false, false)]
    public void Repeated_init_keeps_the_options_of_the_same_bucket(string changed, bool keepsEncryption, bool keepsCa)
    {
        using var world = new BackupWorld();
        using var key = ECDsa.Create();
        using var ca = new CertificateRequest("CN=s3", key, HashAlgorithmName.SHA256).CreateSelfSigned(world.Clock.Now, world.Clock.Now.AddDays(1));
        File.WriteAllText(world.PathOf("ca.crt"), ca.ExportCertificatePem());
        var present = Read(First, null)!.WithS3Options(null, null, "key") with { S3Authorities = "earlier" };
        var answers = changed switch
        {
            "s3_ca" => First with { S3Ca = world.PathOf("ca.crt") },
            "s3_credentials" => First with { S3Credentials = "/other" },
            "s3_endpoint" => First with { S3Endpoint = "https://127.0.0.1:9000" },
            "prefix" => First with { Backups = "s3://vault/other" },
            "bucket" => First with { Backups = "s3://other/site" },
            _ => First,
        };

        var record = Read(answers, present)!;

        Assert.Equal(changed == "nothing", record == present);
        Assert.Equal((keepsEncryption, keepsCa), (record is { S3Encryption: "aws:kms", S3KmsKey: "key" }, record.S3Authorities == "earlier"));
    }

    [Theory]
    [InlineData("/ca.crt", null, null)]
    [InlineData(null, "/credentials", null)]
    [InlineData(null, null, "https://127.0.0.1:9000")]
    public void Answers_for_S3_are_refused_without_a_repository(string? ca, string? credentials, string? endpoint) =>
        Assert.Throws<RefusalException>(() =>
            Read(
                new()
                {
                    Backups = InitAnswers.None,
                    S3Ca = ca,
                    S3Credentials = credentials,
                    S3Endpoint = endpoint,
                },
                null
            )
        );

    private static RegionRecord? Read(InitAnswers answers, RegionRecord? present) => BackupAnswers.Read(answers, BackupWorld.Region, present, "/");
}
