using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Disk.Backups;

public sealed class S3CredentialsFileTests : EmptyDeployment
{
    private const string Key = "[default]\naws_access_key_id = ID\naws_secret_access_key = hidden\n";

    private static readonly RegionRecord Bucket = new(RegionRecord.CurrentFormat, "s3://bucket") { Credentials = "file" };

    [Fact]
    public void Permanent_key_replaces_the_file_in_the_record()
    {
        var expected = new RegionRecord(RegionRecord.FormatWithKey, Bucket.Store) { S3AccessKey = "ID", S3Secret = "hidden" };

        Assert.Equal(expected, S3CredentialsFile.Embed(Bucket, Put("credentials", Key)));
    }

    [Fact]
    public void Temporary_key_is_read_but_not_embedded()
    {
        var file = Put("credentials", Key + "aws_session_token = token\n");

        Assert.True(S3CredentialsFile.Read(file).GetCredentials() is { AccessKey: "ID", SecretKey: "hidden", Token: "token" });
        Refused("would expire", () => S3CredentialsFile.Embed(Bucket, file));
    }

    [Theory]
    [InlineData(null, "is missing")]
    [InlineData("[other]\naws_access_key_id = ID\naws_secret_access_key = hidden\n", "has no valid access key")]
    [InlineData("[default]\naws_secret_access_key = hidden\n", "has no valid access key")]
    [InlineData("[default]\naws_access_key_id = I D\naws_secret_access_key = hidden\n", "has no valid access key")]
    [InlineData("[default]\nhidden\n", "has no valid access key")]
    [InlineData("[default]\naws_access_key_id = ID\n", "has no valid access key")]
    [InlineData(Key + "aws_session_token = to ken\n", "has no valid access key")]
    [InlineData("[default]\naws_access_key_id = I\u00d0\naws_secret_access_key = hidden\n", "has no valid access key")]
    [InlineData("[default]\naws_access_key_id =\naws_secret_access_key = hidden\n", "has no valid access key")]
    [InlineData("[default]\naws_access_key_id = ID\naws_secret_access_key =\n", "has no valid access key")]
    public void Unusable_file_is_refused_without_quoting_it(string? text, string cause)
    {
        var file = text is null ? At("credentials") : Put("credentials", text);

        var message = Assert.Throws<IOException>(() => S3CredentialsFile.Read(file)).Message;

        Assert.Contains(cause, message, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", message, StringComparison.Ordinal);
    }
}
