using System.Globalization;
using System.Text.Json.Nodes;

namespace Strongroom.Testing;

/// <summary>Controls a running <c>strongroom dev</c>. A refusal is thrown as <see cref="HttpRequestException"/>.</summary>
/// <param name="endpoint">For example http://localhost:4566.</param>
public sealed class StrongroomServer(Uri endpoint)
{
    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false });

    /// <summary>The service URL for AWS's clients. Every unknown access key is the admin.</summary>
    public Uri Endpoint => endpoint;

    /// <summary>Deletes all keys and users, and applies the seed again. PKCS#11 clients usually stay logged in.</summary>
    public Task ResetAsync(CancellationToken cancel = default) => SendAsync("state/reset", body: "", cancel);

    /// <summary>Moves the KMS's clock forward. Returns after the rotations and deletions that have become due.</summary>
    public Task AdvanceClockAsync(TimeSpan step, CancellationToken cancel = default) =>
        SendAsync($"clock?days={step.TotalDays.ToString(CultureInfo.InvariantCulture)}", body: "", cancel);

    /// <summary>Creates an IAM user whose requests are checked. An existing user keeps its access key, and gets the new policy.</summary>
    /// <param name="policy">An IAM policy in JSON. Without one, only key policies and grants give the user access.</param>
    public async Task<StrongroomUser> PutUserAsync(string name, string? policy = null, CancellationToken cancel = default)
    {
        var user = JsonNode.Parse(await SendAsync($"users/{Uri.EscapeDataString(name)}", policy ?? "", cancel).ConfigureAwait(false))!;
        return new StrongroomUser($"{user["Arn"]}", $"{user["AccessKeyId"]}", $"{user["SecretAccessKey"]}");
    }

    /// <summary>Stores the files with which clients reach the HSM through <see cref="Endpoint"/>.</summary>
    /// <returns>The path for STRONGROOM_PKCS11_CONFIG, or for HsmClientOptions.FromFile.</returns>
    public async Task<string> SaveHsmConfigurationAsync(string folder, CancellationToken cancel = default)
    {
        folder = Directory.CreateDirectory(folder).FullName;
        var caFile = Path.Combine(folder, "ca.crt");
        var configurationFile = Path.Combine(folder, "config.json");
        await DownloadAsync("hsm/ca.crt", caFile, cancel).ConfigureAwait(false);
        await DownloadAsync($"hsm/config.json?ca={Uri.EscapeDataString(caFile)}", configurationFile, cancel).ConfigureAwait(false);
        return configurationFile;
    }

    private async Task DownloadAsync(string path, string file, CancellationToken cancel)
    {
        var text = await SendAsync(path, body: null, cancel).ConfigureAwait(false);
        await File.WriteAllTextAsync(file, text, cancel).ConfigureAwait(false);
    }

    private async Task<string> SendAsync(string path, string? body, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, new Uri(endpoint, "/_strongroom/" + path));
        request.Content = body is null ? null : new StringContent(body);
        using var response = await Http.SendAsync(request, cancel).ConfigureAwait(false);
        var text = await response.Content.ReadAsStringAsync(cancel).ConfigureAwait(false);
        return response.IsSuccessStatusCode ? text : throw new HttpRequestException($"{request.RequestUri} refused: {text}", null, response.StatusCode);
    }
}
