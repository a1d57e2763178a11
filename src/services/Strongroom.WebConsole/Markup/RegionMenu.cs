using Strongroom.Aws.SigV4;

namespace Strongroom.WebConsole.Markup;

/// <summary>The selector of the region, in the frame of every page.</summary>
internal static class RegionMenu
{
    /// <param name="section">The address to show in the other region. Null for the overview.</param>
    public static async Task<Html> OfAsync(Visit visit, string? section)
    {
        var others = (await ListAsync(visit)).Where(region => region != visit.Region);
        var buttons = others.Select(region => Form.Button(region, To("account/region", ("to", region), ("next", section))));
        var otherRegionForm = Form.Of(To("account/region", ("next", section)), Form.Submit("Change region", style: ""), Field.Text("Another region", "region"));
        return $"""<details class="regions"><summary>{Quiet("Region")} {visit.Region}</summary><div>{buttons}{otherRegionForm}</div></details>""";
    }

    /// <summary>Returns the regions in use, including the console's own region and the current page's.</summary>
    public static async Task<string[]> ListAsync(Visit visit)
    {
        var used = visit.IsInRegion && visit.Access is not null ? await visit.TryAsync("strongroom", "ListRegions", []) : null;
        return [.. used.Texts("Regions").Union([visit.Site.Region, visit.Region]).Order(StringComparer.Ordinal)];
    }

    public static Task<Reply> ChangeAsync(Visit visit)
    {
        var region = visit["to"].OrNull() ?? visit.Exact("region").Trim();
        if (!RegionName.IsValid(region))
        {
            throw new RefusedException($"'{region}' is not the name of a region, such as {visit.Site.Region}.");
        }

        visit.Session.ChangeRegion(region);
        var section = Frame.IsSection(visit["next"]) ? visit["next"] : "./";
        return Task.FromResult<Reply>(new Done(To(section, ("region", region))));
    }
}
