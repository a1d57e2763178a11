using Strongroom.AdminCli.Supervision;
using Strongroom.AdminCli.Tests.CommandOptions;

namespace Strongroom.AdminCli.Tests.Supervision;

[Collection(typeof(AloneInProcess))]
public sealed class LogCopyTests
{
    private const string Line = "2027-01-02T03:04:05.678Z warn: health[1] late\n";

    [Theory]
    [InlineData(true, "log", "<4>")]
    [InlineData(false, "log", "")]
    [InlineData(false, "removed/log", "")]
    [InlineData(false, ".", "")]
    public void Line_goes_to_the_output_and_without_its_priority_to_the_file(bool isJournal, string file, string priority)
    {
        using var folder = new TemporaryDirectory();
        using var output = new StringWriter();
        var before = Console.Out;
        Console.SetOut(output);
        try
        {
            using (LogCopy.Begin(folder[file], isJournal))
            {
                Console.Out.Write(Line);
                Console.Out.Write('.');
            }

            Console.Out.Write("after");
        }
        finally
        {
            Console.SetOut(before);
        }

        Assert.Equal($"{priority}{Line}.after", output.ToString());
        Assert.Equal(file == "log" ? Line + "." : "", string.Concat(Directory.GetFiles(folder.Path).Select(File.ReadAllText)));
    }

    [Fact]
    public void Nothing_is_copied_when_standard_output_is_the_file()
    {
        using var copy = LogCopy.Begin(new FileInfo("/proc/self/fd/1").LinkTarget!, isJournal: false);

        Assert.Null(copy);
    }
}
