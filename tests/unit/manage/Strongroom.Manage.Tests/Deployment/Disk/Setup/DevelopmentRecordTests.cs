using System.Text.Json.Nodes;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.Manage.Tests.Deployment.Disk.Setup;

public sealed class DevelopmentRecordTests : EmptyDeployment
{
    [Theory]
    [InlineData("u:", 4, 32, true)]
    [InlineData("u:", 32, 1, true)]
    [InlineData("u:", 3, 1, false)]
    [InlineData("u:", 33, 1, false)]
    [InlineData(":", 4, 1, false)]
    [InlineData("", 4, 1, false)]
    [InlineData("u:", 4, 33, false)]
    public void Pin_and_label_must_be_within_their_limits(string user, int password, int label, bool isValid)
    {
        var values = DevelopmentRecord.Default with { Pin = user + new string('p', password), Label = new string('l', label) };

        Assert.Equal(isValid, values.FindFault() is null);
    }

    [Theory]
    [InlineData("111122223333", "eu-west-1", true)]
    [InlineData("11112222333", "eu-west-1", false)]
    [InlineData("111122223333", "EU West", false)]
    public void Account_and_region_must_have_the_form_of_aws(string account, string region, bool isValid) =>
        Assert.Equal(isValid, (DevelopmentRecord.Default with { Account = account, Region = region }).FindFault() is null);

    [Fact]
    public void Read_refuses_a_newer_or_damaged_file()
    {
        DevelopmentRecord.Default.Write(Layout);
        Assert.Equal(DevelopmentRecord.Default, DevelopmentRecord.Read(Layout));

        (DevelopmentRecord.Default with { Format = 2 }).Write(Layout);
        Refused("newer format", () => DevelopmentRecord.Read(Layout));
        Put("development.json", "{");
        Refused("can't be read", () => DevelopmentRecord.Read(Layout));
    }

    [Fact]
    public void Next_start_reads_all_choices_and_the_whole_password()
    {
        var record = new DevelopmentRecord(1, "111122223333", "eu-west-1", "user:pass:word")
        {
            IsComplete = true,
            ClockAhead = TimeSpan.FromDays(2),
            ClockUndone = TimeSpan.FromDays(1),
            Label = "label",
            SetsOnlyOwnEndpoints = true,
            SetsOnlyKmsEndpoint = true,
        };
        Assert.False(DevelopmentRecord.Exists(Layout));

        record.Write(Layout);

        Assert.True(DevelopmentRecord.Exists(Layout));
        Assert.Equal(record, DevelopmentRecord.Read(Layout));
        Assert.Equal("pass:word"u8.ToArray(), record.Password());
        Assert.NotNull((record with { Label = "two\nlines" }).FindFault());
    }

    [Theory]
    [InlineData(16, 16, null)]
    [InlineData(2, 0, null)]
    [InlineData(16, 17, "The label must")]
    [InlineData(17, 16, "The PIN must")]
    [InlineData(1, 16, "The PIN must")]
    public void Limits_count_bytes_when_a_letter_has_two(int password, int label, string? fault)
    {
        var values = DevelopmentRecord.Default with { Pin = "u:" + new string('\u00e4', password), Label = new string('\u00e4', label) };

        var found = values.FindFault();

        Assert.Equal(fault is null, found is null);
        Assert.StartsWith(fault ?? "", found ?? "", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("account")]
    [InlineData("region")]
    [InlineData("pin")]
    [InlineData("is_complete")]
    public void Read_refuses_a_file_that_lacks_a_member(string member)
    {
        var file = JsonNode.Parse("""{"format":1,"account":"000000000000","region":"us-east-1"}""")!.AsObject();
        file["pin"] = "crypto_user:password";
        file["is_complete"] = false;
        Put("development.json", file.ToJsonString());
        Assert.Equal(DevelopmentRecord.Default, DevelopmentRecord.Read(Layout));

        file.Remove(member);
        Put("development.json", file.ToJsonString());

        Refused("can't be read", () => DevelopmentRecord.Read(Layout));
    }
}
