using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Aws.Logging;

namespace Strongroom.Deployment.Disk.Servers;

/// <summary>
/// Brings the events of commands into the trail, also if the servers are stopped. A command writes its event into a file before it acts, and again
/// with its outcome. It locks the file meanwhile. So if it is killed, the log says that its outcome is unknown.
/// </summary>
public sealed class CommandEvents(Layout layout)
{
    private const string Ending = ".event";
    private const int MaxBytes = 256 << 10;

    private readonly string _folder = new TrailFolders(layout).Commands;

    /// <summary>Creates the locked file of a command.</summary>
    public FileStream Begin(JsonObject logged)
    {
        Directory.CreateDirectory(_folder, PrivateFile.OwnerOnlyDirectory);
        var path = Path.Combine(_folder, string.Create(CultureInfo.InvariantCulture, $"{DateTime.UtcNow.Ticks}-{logged["eventID"]}"));
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            Share = FileShare.None,
            BufferSize = 0,
            UnixCreateMode = SharedFolder.ModeOf(path, PrivateFile.OwnerOnly),
        };
        var file = new FileStream(path, options);
        try
        {
            Write(file, logged);
            DurableFile.Rename(path, path + Ending);
            return file;
        }
        catch
        {
            file.Dispose();
            File.Delete(path);
            throw;
        }
    }

    /// <summary>Appends a newer version of the event. Readers use the file's last complete line.</summary>
    public static void Write(FileStream file, JsonObject logged)
    {
        file.Write(Encoding.UTF8.GetBytes(logged.ToJsonString() + "\n"));
        DiskSync.File(file.SafeFileHandle, file.Name);
    }

    public IEnumerable<(string File, JsonObject Event)> Read()
    {
        foreach (var file in IfPresent.ListFiles(_folder, "*" + Ending).Order(StringComparer.Ordinal))
        {
            if (ReadIfCommandEnded(file) is { } logged)
            {
                yield return (file, logged);
            }
        }
    }

    /// <summary>Moves the events of ended commands into the log. A crash can log one twice, with the same id.</summary>
    /// <param name="since">When the servers last looked. Event times are clamped between this time and now.</param>
    public void MoveTo(CallLog log, DateTimeOffset since, DateTimeOffset now)
    {
        var ended = Read().ToArray();
        if (ended is not [])
        {
            Array.ForEach(ended, command => log.Append(ClampTime(command.Event, since, now)));
            log.Open().Sync();
            Array.ForEach(ended, command => File.Delete(command.File));
        }
    }

    private static JsonObject ClampTime(JsonObject logged, DateTimeOffset since, DateTimeOffset now)
    {
        var claimed = DateTimeOffset.TryParse($"{logged["eventTime"]}", CultureInfo.InvariantCulture, out var parsed) ? parsed : now;
        var notTooEarly = claimed < since ? since : claimed;
        logged["eventTime"] = EventWriter.TimeText(notTooEarly > now ? now : notTooEarly);
        return logged;
    }

    // Returns the event in the last complete line. For a damaged file, returns an event with an unknown outcome.
    private static JsonObject? ReadIfCommandEnded(string file)
    {
        try
        {
            var lines = new FileInfo(file).Length <= MaxBytes ? File.ReadAllText(file).Split('\n') : [];

            // The last item is the text after the final newline, so it is empty or incomplete.
            var logged = lines is [.., var lastComplete, _] ? JsonNode.Parse(lastComplete) as JsonObject : null;
            if (logged?["eventTime"] is null)
            {
                throw new JsonException(); // caught below
            }

            return logged;
        }
        catch (IOException)
        {
            return null; // The command still runs, or the servers have just taken the file.
        }
        catch (Exception damaged) when (damaged is JsonException or ArgumentException)
        {
            var unknown = CallLog.CreateInternalEvent(
                "unknown",
                "Command",
                "DamagedEvent",
                new() { ["file"] = Path.GetFileName(file) },
                File.GetLastWriteTimeUtc(file)
            );
            unknown["errorCode"] = "OutcomeUnknown";
            return unknown;
        }
    }
}
