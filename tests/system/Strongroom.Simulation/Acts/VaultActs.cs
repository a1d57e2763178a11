using System.Net;
using System.Text.Json.Nodes;
using Strongroom.Aws.Clients;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.VaultServing;

namespace Strongroom.Simulation.Acts;

/// <summary>A database reads its data key with a token of Vault's API. A token's state is its text, and a secret's state is its KMS key.</summary>
internal static class VaultActs
{
    private const int Port = 8200;
    private const string Name = "database",
        Token = $"{Model.Iam}/vault-token",
        Secret = $"{Model.Iam}/vault-secret",
        DataKey = $"{Secret}/data-key";

    public static Act[] All =>
        [
            new("create-vault-token", 8, 0, (site, _) => site.Model.Is(Token, Facts.Absent) ? CreateToken(site) : null),
            new("delete-vault-token", 2, 20, (site, _) =>
                site.Model.Is(Token, Facts.Absent)
                    ? null
                    : new("delete the Vault token", cancel => Task.Run(() => Setup(site).DeleteToken(Name), cancel)) { Change = (Token, Facts.Absent) }
            ),
            new("add-vault-secret", 20, 20, (site, _) =>
                !site.Model.Is(Token, Facts.Absent) && site.Model.Is(Secret, Facts.Absent) && KmipActs.HasKey(site) ? AddSecret(site) : null
            ),
        ];

    public static bool IsAboutKey(string trouble) =>
        Array.Exists(["Disabled", "missing"], condition => trouble.Contains($"secret {Name}/1 is {condition}", StringComparison.Ordinal));

    public static async Task CheckAsync(Site site)
    {
        var (model, files) = (site.Model, new EndpointFiles(site.Layout));
        var (server, token) = (files.AddressOf(ServiceSettings.Vault), Facts.Absent);

        // A server looks once a second whether the service is on.
        for (var looks = 0; looks < 2 && server is not null && HsmAddress.FindBindError(server.Address, server.Port) is null; looks++)
        {
            await site.Machine.PassAsync(TimeSpan.FromSeconds(1.1));
        }

        foreach (var one in server is null ? [] : site.Aws.VaultTokens.TakeLast(2).Union(model.Facts[Token].Remove(Facts.Absent)))
        {
            if (await GetAsync(site, server!, one, "auth/token/lookup-self") is not null)
            {
                model.See(Token, token = one);
            }
        }

        model.See(Token, token);
        await model.TryAsync(Secret, _ => Task.FromResult(VaultSecret.FindAtPath(files.Records.Read(), $"{Name}/1") is not []));
        if (token != Facts.Absent && model.Facts[Secret].Single() is var key && model.Is(key, Model.Enabled))
        {
            await CheckDataKeyAsync(site, server!, token, $"{key}/encrypts-data-key");
        }
    }

    // The secret stays when the KMS's records go back. But older records may lack the key material under which its data key was generated.
    private static async Task CheckDataKeyAsync(Site site, IPEndPoint server, string token, string material)
    {
        var (model, isNew) = (site.Model, site.Model.Facts[DataKey].Contains(Facts.Absent));
        var mayBeLost = model.Facts[material].Contains(Facts.Absent);
        var answer = await GetAsync(site, server, token, $"{Name}/data/1", mayBeLost ? "InvalidCiphertextException" : null);
        if (answer is null && mayBeLost)
        {
            return;
        }

        // Only the first read tells the model the data key.
        var value = (string)answer!["data"]!["data"]!["data"]!;
        model.Facts = isNew ? model.Facts.Allowing(DataKey, value).With(material, Model.Present) : model.Facts;
        model.See(DataKey, value);
    }

    private static VaultSetup Setup(Site site) => new(site.Layout, TimeProvider.System);

    private static Plan CreateToken(Site site) => new("serve Vault's API, and create a token", async cancel =>
        {
            await Setup(site).ServeAsync(Port, cancel);
            var user = new EndpointFiles(site.Layout).Identities.Read().Record.FindUser(site.Aws.Account, AwsPrograms.Employee);
            site.Aws.VaultTokens.Add(Setup(site).CreateToken(user.Id, Name));
            site.Model.Set(Token, site.Aws.VaultTokens[^1]);
        });

    private static Plan AddSecret(Site site)
    {
        var key = KmsKeyActs.Kept(site)!;
        var id = KmsKeyActs.IdOf(site, key);
        KmsAccess FindAccess() => EndpointEnvironment.KmsAccessOf(site.Layout, _ => null);
        return new($"add a secret under {key}", cancel => Task.Run(() => Setup(site).AddSecretAsync(Name, "1", id, FindAccess, cancel), cancel))
        {
            Change = (Secret, key),
        };
    }

    // Returns null if the server refuses the token, or answers with the error.
    private static async Task<JsonNode?> GetAsync(Site site, IPEndPoint server, string token, string path, string? error = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"https://{server}/v1/{path}") { Headers = { { "X-Vault-Token", token } } };
        using var response = await site.Here.Http.SendAsync(request);
        var answer = await response.Content.ReadAsStringAsync();
        return response.IsSuccessStatusCode ? JsonNode.Parse(answer)
            : response.StatusCode == HttpStatusCode.Forbidden || (error is not null && (string?)JsonNode.Parse(answer)!["errors"]![0] == error) ? null
            : throw new HttpRequestException($"{path}: {answer}");
    }
}
