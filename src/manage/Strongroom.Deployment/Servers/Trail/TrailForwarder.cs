using System.Text;
using System.Text.Json.Nodes;
using Strongroom.AuditReceivers;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Trail;

namespace Strongroom.Deployment.Servers.Trail;

/// <summary>Sends the log of calls to one receiver, in order and at least once, with its signed heads. It reads the files, so it delays no call.</summary>
internal sealed class TrailForwarder(string folder, string machine, ForwardSettings settings) : IAsyncDisposable
{
    private const int Batch = 500;

    private readonly IReceiver _receiver = settings.Connect(("strongroom", InstalledPrograms.Version));

    private readonly ForwardingFiles _files = new(folder, settings.Name);
    private ulong _head;

    public async Task SendAsync(CancellationToken cancel)
    {
        var (name, offset) = _files.ReadPosition();
        var parts = TrailPart.In(folder);
        foreach (var part in parts[Math.Max(0, Array.FindIndex(parts, one => one.Name == name))..])
        {
            await SendAsync(part, part.Name == name && part.Form <= PartForm.Compressed ? offset : 0, cancel);
        }

        if (MarkFile.FindSigned(folder) is { Signature.Head: var head } && head.Sequence != _head)
        {
            await _receiver.SendAsync([new(head.Time, Severity.Informational, machine, 0, "Head", head.ToJson())], cancel);
            _head = head.Sequence;
        }
    }

    public ValueTask DisposeAsync() => _receiver.DisposeAsync();

    private async Task SendAsync(TrailPart part, long offset, CancellationToken cancel)
    {
        await using var content = part.Use(present => present.Open(offset));
        foreach (var lines in TrailLines.Of(content).Select(line => line.ToArray()).Chunk(Batch))
        {
            if (lines.Where(line => TrailLines.IsEvent(line)).Select(MessageOf).ToArray() is [_, ..] messages)
            {
                await _receiver.SendAsync(messages, cancel);
            }

            // After a power failure, the position must not be behind the part's end.
            part.Sync();
            offset += lines.Sum(line => line.Length + 1L);
            _files.WritePosition(part.Name, offset);
        }
    }

    private ForwardedMessage MessageOf(byte[] bytes)
    {
        var line = Encoding.UTF8.GetString(bytes);
        try
        {
            var call = LoggedCall.Parse(line);
            var id = string.Concat(call.Operation.Where(char.IsAsciiLetterOrDigit).Take(32)); // RFC 5424, MSGID
            return new(call.Time, call.Error is "" ? Severity.Informational : Severity.Warning, machine, 0, id is "" ? "-" : id, line);
        }
        catch (RefusalException)
        {
            return new(DateTimeOffset.UtcNow, Severity.Critical, machine, 0, "DamagedEvent", new JsonObject { ["line"] = line }.ToJsonString());
        }
    }
}
