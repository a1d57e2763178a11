using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class EndpointFilesTests
{
    [Fact]
    public void Read_returns_the_record_that_was_written()
    {
        using var folder = new TemporaryDirectory();
        var files = new EndpointFiles(new Layout(folder.Path));
        var record = new EndpointRecord(EndpointRecord.CurrentFormat, "127.0.0.1", 2226, "xx-central-1", PlainHttp: false);
        Directory.CreateDirectory(files.Folder);

        files.Write(record);

        Assert.Equal(record, files.Read());
    }

    [Theory]
    [InlineData(EndpointRecord.CurrentFormat + 1, Problem.NewerFormat)]
    [InlineData(0, Problem.Other)]
    public void Read_refuses_other_formats(int format, Problem problem)
    {
        using var folder = new TemporaryDirectory();
        var files = new EndpointFiles(new Layout(folder.Path));
        files.CreateFolder();

        files.Write(new EndpointRecord(format, "127.0.0.1", 2226, "xx-central-1", PlainHttp: false));

        Assert.Equal(problem, Assert.Throws<RefusalException>(() => files.Read()).Problem);
    }

    [Fact]
    public void Endpoint_counts_as_removed_until_it_is_written_again()
    {
        using var folder = new TemporaryDirectory();
        var files = new EndpointFiles(new Layout(folder.Path));
        var record = new EndpointRecord(1, "127.0.0.1", 2226, "xx-central-1", PlainHttp: false);
        files.CreateFolder();
        files.Delete();
        Assert.False(files.IsRemoved);

        files.Write(record);
        files.Delete();
        Assert.Equal((false, true), (files.Exist, files.IsRemoved));
        Assert.Null(files.AddressOf("kmip"));

        files.Write(record);
        Assert.Equal((true, false), (files.Exist, files.IsRemoved));

        File.WriteAllText(files.RecordFile, """{"format":1,"region":"xx-central-1"}""");
        Assert.Throws<RefusalException>(() => files.Read());

        File.WriteAllText(files.RecordFile, """{"format":1,"address":"127.0.0.1"}""");
        Assert.Throws<RefusalException>(() => files.Read());
    }

    [Theory]
    [InlineData("crt", "key")]
    [InlineData("key", "crt")]
    public void Customers_ca_is_read_only_with_its_key(string first, string second)
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);
        layout.Create();
        var files = new EndpointFiles(layout);
        files.CreateFolder();

        File.WriteAllText(folder[$"customer/customerCA.{first}"], $"{first}\n\n");
        Assert.Null(files.ReadCustomerAuthority());
        Assert.Equal(first == "key", files.HasCustomerAuthority);

        File.WriteAllText(folder[$"customer/customerCA.{second}"], second);
        Assert.Equal("crt\nkey\n", files.ReadCustomerAuthority());
    }
}
