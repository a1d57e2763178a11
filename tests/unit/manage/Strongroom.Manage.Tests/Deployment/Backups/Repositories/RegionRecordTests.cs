using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Repositories;

namespace Strongroom.Manage.Tests.Deployment.Backups.Repositories;

public sealed class RegionRecordTests
{
    [Theory]
    [InlineData("s3://bucket", "")]
    [InlineData("s3://bucket/", "")]
    [InlineData("s3://bucket/a/b/", "a/b/")]
    public void Parse_splits_bucket_and_prefix_and_resolves_the_credentials(string repository, string prefix)
    {
        var record = RegionRecord.Parse("xx-west-1", repository, "https://s3.invalid", "auto", "keys", "/etc");

        Assert.Equal(("bucket", prefix), record.Bucket!.Value);
        Assert.True(record is { Credentials: "/etc/keys", S3Endpoint: "https://s3.invalid", S3Region: "auto", IsMarked: false });
    }

    [Theory]
    [InlineData("../west", ".", null, null, "is not a region")]
    [InlineData("xx-west-1", "", null, null, "is empty")]
    [InlineData("xx-west-1", " ", null, null, "is empty")]
    [InlineData("xx-west-1", "missing", null, null, "There is no folder")]
    [InlineData("xx-west-1", ".", "https://s3.invalid", null, "is a folder")]
    [InlineData("xx-west-1", ".", null, "keys", "is a folder")]
    [InlineData("xx-west-1", "nfs://share", null, "keys", "neither a folder")]
    [InlineData("xx-west-1", "s3://", null, "keys", "neither a folder")]
    [InlineData("xx-west-1", "s3://bucket", null, null, "access key")]
    [InlineData("xx-west-1", "s3://bucket", "s3.invalid", "keys", "is not the URL")]
    [InlineData("xx-west-1", "s3://bucket", "ftp://s3.invalid", "keys", "is not the URL")]
    public void Parse_refuses_wrong_settings(string region, string repository, string? endpoint, string? credentials, string cause)
    {
        using var folder = new TemporaryDirectory();

        var refusal = Assert.Throws<RefusalException>(() => RegionRecord.Parse(region, repository, endpoint, "auto", credentials, folder.Path));

        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/backups", null, "AES256", null, "is a folder")]
    [InlineData("s3://bucket", "ca.pem", null, null, "does not use TLS")]
    [InlineData("s3://bucket", null, "aes", null, "Unknown server-side encryption")]
    [InlineData("s3://bucket", null, "AES256", "key", "uses no KMS key")]
    [InlineData("s3://bucket", null, null, "a key", "is not the id")]
    [InlineData("s3://bucket", null, null, "", "is not the id")]
    public void Contradicting_S3_options_are_refused(string repository, string? caFile, string? encryption, string? key, string cause)
    {
        var record = new RegionRecord(RegionRecord.CurrentFormat, repository) { S3Endpoint = "http://s3.invalid" };

        Assert.Contains(cause, Assert.Throws<RefusalException>(() => record.WithS3Options(caFile, encryption, key)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("AES256", null, "AES256")]
    [InlineData("aws:kms", "arn:aws:kms:xx-west-1:000000000001:key/1", "aws:kms")]
    [InlineData(null, "alias/backups", "aws:kms")]
    public void KMS_key_implies_its_encryption(string? encryption, string? key, string expected)
    {
        var record = new RegionRecord(RegionRecord.CurrentFormat, "s3://bucket").WithS3Options(null, encryption, key);

        Assert.Equal(expected, record.S3Encryption);
        Assert.Equal(key, record.S3KmsKey);
    }

    [Fact]
    public void Folder_is_resolved_and_marked_and_a_record_prints_no_secret()
    {
        using var folder = new TemporaryDirectory();
        var store = Directory.CreateDirectory(folder["store"]).FullName;

        var record = RegionRecord.Parse("xx-west-1", "store", null, "auto", null, folder.Path);

        Assert.Equal(new RegionRecord(RegionRecord.CurrentFormat, store) { IsMarked = true, S3Region = "auto" }, record);
        Assert.Same(record, record.WithS3Options(null, null, null));
        Assert.Equal(store, (record with { S3Secret = "hidden" }).ToString());
    }

    [Theory]
    [InlineData(null)]
    [InlineData("https://s3.invalid")]
    public void CA_of_the_server_is_copied_into_the_record(string? endpoint)
    {
        using var folder = new TemporaryDirectory();
        using var authority = new TestAuthority("storage");
        File.WriteAllText(folder["ca.pem"], authority.Pem);

        var record = RegionRecord.Parse("xx-west-1", "s3://bucket", endpoint, "auto", "keys", folder.Path).WithS3Options(folder["ca.pem"], "aws:kms", null);

        Assert.Equal(authority.Pem.Trim(), record.S3Authorities?.Trim());
        Assert.Equal("aws:kms", record.S3Encryption);
    }

    [Fact]
    public void Advice_for_a_missing_folder_has_its_full_path()
    {
        using var folder = new TemporaryDirectory();

        var refusal = Assert.Throws<RefusalException>(() => RegionRecord.Parse("xx-west-1", "my store", null, "auto", null, folder.Path));

        Assert.Equal($"mkdir -m 700 '{folder["my store"]}'", refusal.Remedy);
    }

    [Fact]
    public void Server_without_TLS_is_accepted() =>
        Assert.Equal("http://s3.invalid", RegionRecord.Parse("xx-west-1", "s3://bucket", "http://s3.invalid", "auto", "keys", "/etc").S3Endpoint);
}
