using Strongroom.Aws.Records;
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

    [Theory]
    [InlineData(true, true, RecordHome.SharedKms)]
    [InlineData(true, false, RecordHome.File)]
    [InlineData(false, true, RecordHome.File)]
    public void Missing_records_are_lost_only_with_an_endpoint_and_a_kms(bool served, bool hasKms, RecordHome home)
    {
        using var folder = new TemporaryDirectory();
        var files = new EndpointFiles(new Layout(folder.Path));
        files.CreateFolder();
        Directory.CreateDirectory(folder["kms"]);
        File.WriteAllText(served ? files.RecordFile : folder["other"], "{}");
        File.WriteAllText(folder[hasKms ? "kms/kms.json" : "other"], "{}");

        Assert.Equal(home, files.Records.Local.Home);
    }

    [Fact]
    public void Service_listens_on_its_own_port_at_the_address_of_the_endpoint()
    {
        using var folder = new TemporaryDirectory();
        var files = new EndpointFiles(new Layout(folder.Path));
        var settings = new ServiceSettings(ServiceSettings.Kmip, "machine", 5697);
        files.Records.Update(local => local with { Committed = local.Committed.With(ServiceSettings.Kind, settings) });
        Assert.Null(files.AddressOf(ServiceSettings.Kmip));

        files.Write(new EndpointRecord(1, "127.0.0.2", 2226, "xx-central-1", PlainHttp: false));

        Assert.Equal("127.0.0.2:5697", $"{files.AddressOf(ServiceSettings.Kmip)}");
        Assert.Null(files.AddressOf(ServiceSettings.Vault));
    }

    [Fact]
    public void Refusal_for_a_missing_or_damaged_endpoint_names_the_next_step()
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);
        var files = new EndpointFiles(layout);
        files.CreateFolder();
        File.WriteAllText(files.RecordFile, "{");

        var damaged = Assert.Throws<RefusalException>(() => files.Read());

        Assert.StartsWith($"{files.RecordFile} can't be read", damaged.Message, StringComparison.Ordinal);
        Assert.StartsWith("Put back a copy. Or delete the file", damaged.Remedy, StringComparison.Ordinal);
        Assert.Equal($"strongroom endpoint enable --dir {layout.Root}", EndpointFiles.NoEndpointRefusal(layout).Remedy);
    }

    [Fact]
    public void Folder_is_private_and_has_one_writer()
    {
        using var folder = new TemporaryDirectory();
        var files = new EndpointFiles(new Layout(folder.Path));
        files.CreateFolder();

        using var held = files.TakeLock();

        Assert.Throws<IOException>(() => File.ReadAllText(folder["endpoint/endpoint.lock"]));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(files.Folder));
    }
}
