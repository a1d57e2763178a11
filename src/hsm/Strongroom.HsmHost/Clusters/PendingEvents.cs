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

    /// <summary>Stores events until the audit log is open. An identical event is stored only once.</summary>
    public void Add(AuditOperation operation, IEnumerable<string> texts)
    {
        var lines = Read().Union(texts.Select(text => $"{operation} {text}"));
        state.WriteSealed(root, Item, Encoding.UTF8.GetBytes(string.Join('\n', lines)));
    }

    public async Task LogAsync(Module module)
    {
        foreach (var operationAndText in Read().Select(line => line.Split(' ', 2)))
        {
            // A line is "operation text". A pending Login event always records a wrong password.
            var operation = Enum.Parse<AuditOperation>(operationAndText[0]);
            var text = operationAndText[1];
            await (operation == AuditOperation.Login ? module.Audit.RecordWrongPasswordAsync(text) : module.Audit.RecordAsync(operation, text));
        }

        state.Remove(Item);
    }

    private string[] Read()
    {
        using var item = state.Has(Item) ? state.ReadSealed(root, Item) : null;
        return item is null ? [] : Encoding.UTF8.GetString(item.Span).Split('\n');
    }
}
