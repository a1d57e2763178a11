using Strongroom.Client.Connections;

namespace Strongroom.HsmHost.Protocol;

public sealed class RenewableFilesTests
{
    [Fact]
    public void Last_usable_value_stays_while_the_files_are_replaced()
    {
        using var folder = new TemporaryDirectory();
        string[] paths = [folder["client.crt"], folder["client.key"]];
        Array.ForEach(paths, path => File.WriteAllText(path, "old"));
        var parsings = 0;
        var files = new RenewableFiles<string>(paths, Parse);
        Assert.Equal(("old", 1), (files.ReadAgain(), parsings));

        File.WriteAllText(paths[0], "new");
        Assert.Equal("old", files.ReadAgain());
        Assert.Throws<InvalidDataException>(() => new RenewableFiles<string>(paths, Parse));

        File.Delete(paths[1]);
        Assert.Equal("old", files.ReadAgain());

        File.WriteAllText(paths[1], "new");
        Assert.Equal("new", files.ReadAgain());

        string Parse(string[] texts)
        {
            parsings++;
            return texts[0] == texts[1] ? texts[0] : throw new InvalidDataException("the files don't match");
        }
    }
}
