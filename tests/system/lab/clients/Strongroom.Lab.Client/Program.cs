// Without an argument, this signs through the .NET client. ../../probe/signers.py describes the commands.
// With the argument "check-history", it checks a history of calls, which ../../checks/history.py writes.
using System.Globalization;
using Strongroom.HsmHost.Consistency;
using Strongroom.Lab.Client;

if (args is ["check-history"])
{
    Console.Write(HistoryChecker.Judge([.. ReadLines().Select(ParseCall)], revocationWithin: TimeSpan.FromSeconds(1)));
    return;
}

using var signer = new Signer();
foreach (var words in ReadLines())
{
    Console.WriteLine((await signer.RunAsync(words)).ReplaceLineEndings(" "));
}

static IEnumerable<string[]> ReadLines()
{
    while (Console.ReadLine() is { } line)
    {
        yield return line.Split(' ');
    }
}

// Each call has its own connection, so it counts as another client.
static Call ParseCall(string[] words, int client) =>
    new(client, words[0], Number(words[1]), Enum.Parse<Deed>(words[2]), 0, Enum.Parse<Ending>(words[3]), Time(words[4]), Time(words[5]));

static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

static TimeSpan Time(string milliseconds) => TimeSpan.FromMilliseconds(Number(milliseconds));
