using System.Text.Json.Nodes;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Health.Rules;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

/// <summary>The console's settings on a machine that has no console.</summary>
internal sealed class NoConsoleSetting(Layout layout) : SharedSetting("absent", Path.Combine(layout.Root, "absent.json"))
{
    public static HealthReader ReaderOf(Layout layout) => new(layout, new TestClock(), () => [], new NoConsoleSetting(layout));

    public override JsonNode? Read() => null;

    public override void Write(JsonNode? value) => throw new NotSupportedException();
}
