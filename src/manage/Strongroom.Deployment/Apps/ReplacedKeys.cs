using System.Globalization;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Endpoint;

namespace Strongroom.Deployment.Apps;

/// <summary>Deletes replaced access keys when their overlap ends. The setting <c>replaced-key-ID</c> has that time, in Unix seconds.</summary>
public sealed class ReplacedKeys(Layout layout, TimeProvider time)
{
    private const string Prefix = "replaced-key-";

    private readonly EndpointFiles _files = new(layout);

    public void Add(string id, TimeSpan overlap) =>
        _files.Records.Change(all =>
            Setting.Write(
                all,
                Prefix + id,
                Setting.Read(all, Prefix + id) ?? (time.GetUtcNow() + overlap).ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture)
            )
        );

    public bool Has(string id) => Setting.Read(_files.Records.Read(), Prefix + id) is not null;

    public Task RunAsync(CancellationToken stop) => Background.RepeatAfterPauseAsync(TimeSpan.FromSeconds(5), TimeProvider.System, _ => EndDueAsync(), stop);

    private Task EndDueAsync()
    {
        try
        {
            foreach (var setting in _files.Exist ? _files.Records.Read().All(Setting.Kind).Where(IsDue).ToArray() : [])
            {
                var id = setting.Name[Prefix.Length..];
                _files.Identities.Change(record => record.Users.Any(user => user.Keys.Any(key => key.Id == id)) ? record.WithoutKey(id) : record);
                _files.Records.Change(all => Setting.Write(all, setting.Name, null));
            }
        }
        catch (Exception away) when (away is IdentityException or IOException or UnauthorizedAccessException)
        {
            // The status shows why the records can't be changed. The next round tries again.
        }

        return Task.CompletedTask;
    }

    private bool IsDue(Setting setting) =>
        setting.Name.StartsWith(Prefix, StringComparison.Ordinal)
        && long.TryParse(setting.Value, CultureInfo.InvariantCulture, out var end)
        && end <= time.GetUtcNow().ToUnixTimeSeconds();
}
