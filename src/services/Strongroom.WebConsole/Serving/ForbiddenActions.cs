using System.Net;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.WebUtilities;

namespace Strongroom.WebConsole.Serving;

/// <summary>
/// Disables each button whose route would certainly refuse the person, and adds the reason. The permissions come from <see cref="Routes"/>, so
/// no page lists them again. <see cref="Authorizer"/> still checks every request.
/// </summary>
internal static partial class ForbiddenActions
{
    /// <summary>Disables the buttons that the person may not use. User text is escaped, so it can't match.</summary>
    public static async Task<string> DisableAsync(string page, Visit visit)
    {
        Dictionary<string, string?> reasonCache = [];
        Queue<string> replacements = []; // Computed first, because the callback of Regex.Replace can't await.
        var formAction = ""; // The address of the enclosing form.
        foreach (Match match in FormOrButton().Matches(page))
        {
            var needs = match.Groups["needs"];
            var isButton = needs.Success;
            if (!isButton)
            {
                formAction = match.Groups["form"].Value;
            }

            // A button's data-needs attribute has its address. If that is empty, the button submits its form.
            var address = WebUtility.HtmlDecode(needs.Value.OrNull() ?? formAction);
            var reason = isButton && visit.IsInRegion ? await FindDenialReasonAsync(visit, address, reasonCache) : null;
            var enabled = match.Value.Replace($" data-needs=\"{needs.Value}\"", "", StringComparison.Ordinal);
            replacements.Enqueue(reason is null ? enabled : RenderDisabledButton(match.Groups["text"].Value, reason).ToString());
        }

        return FormOrButton().Replace(page, _ => replacements.Dequeue());
    }

    private static Html RenderDisabledButton(string encodedText, string reason) =>
        $"""<span class="forbidden" tabindex="0"><button disabled>{WebUtility.HtmlDecode(encodedText)}</button><span role="note">{reason}</span></span>""";

    // Returns why the route at this address would refuse the person. Null if it may accept them.
    private static async Task<string?> FindDenialReasonAsync(Visit visit, string address, Dictionary<string, string?> reasons)
    {
        var path = address.Split('?')[0];
        var query = QueryHelpers.ParseQuery(address[path.Length..]);
        var route = Routes.Find("POST", path, QueryValue("do") ?? "") ?? Routes.Find("GET", path, operationText: "");
        if (route?.Access.Permissions is not [var permission, ..])
        {
            return null;
        }

        // Find the resource's name, and the request member in which the API expects it.
        var (member, name) = path.Split('/')[0] switch
        {
            "key" => ("KeyId", QueryValue("id")),
            "cluster" => ("ClusterId", QueryValue("id")),
            "clusters" => ("SourceBackupId", QueryValue("backup")),
            "backups" => ("BackupId", QueryValue("id")),
            "people" => (QueryValue("kind") + "Name", QueryValue("id")),
            _ => ("", null),
        };
        var region = QueryValue("in") ?? visit.Region;
        var cacheKey = $"{permission} {region} {name}";
        if (!reasons.TryGetValue(cacheKey, out var reason))
        {
            var refusal = await visit.Calls.ForecastAsync(permission, new() { [member] = name }, region, visit.Cancel);
            reason = refusal is { IsDenial: true } ? Explain(refusal, permission) : null;
            reasons[cacheKey] = reason;
        }

        return reason;

        string? QueryValue(string parameter) => query.GetValueOrDefault(parameter).FirstOrDefault();
    }

    private static string Explain(RefusedException denial, string permission)
    {
        if (denial.Message.Contains("resource-based", StringComparison.Ordinal))
        {
            return $"The key's policy does not give you {permission}.";
        }

        return denial.Message.Contains("explicit deny", StringComparison.Ordinal)
            ? $"One of your policies denies {permission}."
            : $"You need the permission {permission}.";
    }

    [GeneratedRegex("<form method=\"post\" action=\"(?<form>[^\"]*)\"|<(?:button|a) data-needs=\"(?<needs>[^\"]*)\"[^>]*>(?<text>[^<]*)</(?:button|a)>")]
    private static partial Regex FormOrButton();
}
