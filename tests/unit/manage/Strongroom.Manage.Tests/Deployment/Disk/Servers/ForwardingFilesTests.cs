using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Manage.Tests.Deployment.Disk.Servers;

public sealed class ForwardingFilesTests : EmptyDeployment
{
    [Fact]
    public void Only_receivers_with_calls_get_the_trail()
    {
        var ca = Put("ca.crt");
        Forward($$"""{"name":"a","to":"siem:6514"},null,{"name":"b","kind":"otlp","to":"https://siem/","ca":"{{ca}}","calls":true}""");

        Assert.Equal(
            $"a Syslog siem:6514 ; b Otlp https://siem/ {ca}",
            string.Join("; ", ForwardingFiles.ReadAll(Layout, First).Select(one => $"{one.Name} {one.Kind} {one.To} {one.Ca}"))
        );
        Assert.Equal("b", Assert.Single(ForwardingFiles.ReadTrailReceivers(Layout, First)).Name);
        Assert.Equal("b", Assert.Single(ForwardingFiles.ReadAll(Layout, First), one => one.Calls).Name);
    }

    [Fact]
    public void Invalid_receiver_is_refused()
    {
        Forward("""{"name":"a","to":"siem","calls":true}""");

        Refused("siem is not HOST:PORT", () => ForwardingFiles.ReadTrailReceivers(Layout, First));
    }

    [Theory]
    [InlineData("part 12", "part", 12L)]
    [InlineData("part 12  x.test:1", "part", 12L)]
    [InlineData("part 12  y.test:1", "", 0L)]
    [InlineData("part x", "", 0L)]
    [InlineData("part", "", 0L)]
    public void Position_is_read_from_the_file_of_its_receiver_unless_that_is_damaged(string text, string part, long bytes)
    {
        new ForwardingFiles(Layout.Root, "a", "x.test:1").WritePosition("first", 7, "end");
        Put("forwarded-b", text);

        Assert.Equal(("first", 7L, "end"), new ForwardingFiles(Layout.Root, "a", "x.test:1").ReadPosition());
        Assert.Equal((part, bytes, ""), new ForwardingFiles(Layout.Root, "b", "x.test:1").ReadPosition());
        Assert.Equal(("", 0L, ""), new ForwardingFiles(Layout.Root, "a", "y.test:1").ReadPosition());
        Assert.Equal(("", 0L, ""), new ForwardingFiles(Layout.Root, "c", "x.test:1").ReadPosition());
    }

    [Fact]
    public void Invalid_receiver_without_calls_does_not_stop_the_trail()
    {
        Forward("""{"name":"a","to":"siem","calls":false}""");

        Assert.Empty(ForwardingFiles.ReadTrailReceivers(Layout, First));
        Refused($"{Layout.HsmSettings(First.Id)}: ", () => ForwardingFiles.ReadAll(Layout, First));
    }

    [Fact]
    public void Settings_without_an_audit_section_have_no_receivers()
    {
        Put(Layout.HsmSettings(First.Id), "{}");

        Assert.Empty(ForwardingFiles.ReadAll(Layout, First));
    }

    private void Forward(string receivers) => Put(Layout.HsmSettings(First.Id), $$"""{"audit":{"forward":[{{receivers}}] } }""");
}
