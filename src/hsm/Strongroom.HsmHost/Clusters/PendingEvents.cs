using System.Text;
using Strongroom.Audit;
using Strongroom.Hsm;

namespace Strongroom.HsmHost.Clusters;

/// <summary>
/// Stores audit events that happen before the cluster, and with it the audit log, can be opened. After a crash an event can be logged twice,
/// but it is never lost.
/// </summary>
internal sealed class PendingEvents(StateDirectory state, RootKey root)
{
    private const string Item = "events.sealed";

    public void Add(AuditOperation operation, IEnumerable<string> texts)
    {
        var lines = Read().Union(texts.Select(text => $"{operation} {text}"));
        state.WriteSealed(root, Item, Encoding.UTF8.GetBytes(string.Join('\n', lines)));
    }

    public async Task LogAsync(Module module)
    {
        foreach (var parts in Read().Select(line => line.Split(' ', 2)))
        {
            // A line is "operation text". Logins are failures, because none succeeds while the cluster is closed.
            var operation = Enum.Parse<AuditOperation>(parts[0]);
            await (operation == AuditOperation.Login ? module.Audit.RecordWrongPasswordAsync(parts[1]) : module.Audit.RecordAsync(operation, parts[1]));
        }

        state.Remove(Item);
    }

    private string[] Read()
    {
        using var item = state.Has(Item) ? state.ReadSealed(root, Item) : null;
        return item is null ? [] : Encoding.UTF8.GetString(item.Span).Split('\n');
    }
}
