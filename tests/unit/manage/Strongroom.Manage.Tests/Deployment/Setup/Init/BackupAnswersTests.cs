using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Setup.Init;
using Strongroom.Manage.Tests.Deployment.Clusters;

namespace Strongroom.Manage.Tests.Deployment.Setup.Init;

public sealed class BackupAnswersTests
{
    private static readonly InitAnswers InS3 = new()
    {
        Backups = "s3://bucket/new",
        S3Endpoint = "https://s3.test",
        S3Region = "signed-for",
        S3Credentials = "key",
    };

    private static readonly RegionRecord Answered = new(RegionRecord.CurrentFormat, "s3://bucket/new")
    {
        S3Endpoint = "https://s3.test",
        S3Region = "signed-for",
        Credentials = "/folder/key",
    };

    [Fact]
    public void Options_of_S3_are_refused_without_a_repository()
    {
        var none = new InitAnswers { Backups = "none", S3Endpoint = "amazon" };

        Assert.Null(Read(none, Answered));
        Assert.Throws<RefusalException>(() => Read(none with { S3Ca = "/ca" }, null));
        Assert.Throws<RefusalException>(() => Read(none with { S3Credentials = "/key" }, null));
        Assert.Throws<RefusalException>(() => Read(none with { S3Endpoint = "https://s3.test" }, null));
    }

    [Fact]
    public void Repeated_run_keeps_the_options_that_it_does_not_ask_for_only_in_the_same_bucket()
    {
        var kept = Answered with { S3Authorities = "ca", S3Encryption = "aws:kms", S3KmsKey = "id", IsMarked = true };
        var present = kept with { Store = "s3://bucket/old", Credentials = "/old" };

        Assert.Equal(Answered, Read(InS3, null));
        Assert.Equal(Answered, Read(InS3, present with { Store = "s3://other/new" }));
        Assert.Equal(kept, Read(InS3, present));
        Assert.Equal(kept with { S3Endpoint = null, S3Authorities = null }, Read(InS3 with { S3Endpoint = "amazon" }, present));
    }

    [Fact]
    public void Mark_of_a_folder_is_kept_only_for_the_same_folder()
    {
        using var folder = new TemporaryDirectory();
        var answers = new InitAnswers { Backups = folder.Path };
        var fresh = Read(answers, null)!;
        var marked = fresh with { IsMarked = true };

        Assert.Equal(marked, Read(answers, marked));
        Assert.Equal(fresh, Read(answers, marked with { Store = "/other" }));
    }

    [Fact]
    public void Answered_CA_replaces_the_present_one()
    {
        using var folder = new TemporaryDirectory();
        File.WriteAllText(folder["ca.crt"], ScriptedServingHsm.Authority);

        var record = Read(InS3 with { S3Ca = folder["ca.crt"] }, Answered with { S3Authorities = "earlier" });

        Assert.Equal(ScriptedServingHsm.Authority.Trim(), record?.S3Authorities?.Trim());
    }

    private static RegionRecord? Read(InitAnswers answers, RegionRecord? present) => BackupAnswers.Read(answers, "xx-west-1", present, "/folder");
}
