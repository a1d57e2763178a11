using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Supervision;
using Strongroom.Vault;

namespace Strongroom.Deployment.Servers;

/// <summary>Sets up the server for Vault's clients, and manages its tokens and secrets.</summary>
public sealed partial class VaultSetup(Layout layout, TimeProvider time)
{
    private const int MaxTokens = 1000;

    public static VaultFile FileOf(Layout layout) => new(Path.Combine(layout.Root, "vault"));

    public VaultRecord Read() => FileOf(layout).Read() ?? throw NotServed();

    /// <summary>Starts the server on the endpoint's address, and returns that address with the port. Existing tokens and secrets are kept.</summary>
    public async Task<string> ServeAsync(int port, CancellationToken cancel)
    {
        var endpoint = new EndpointFiles(layout).Read() ?? throw EndpointFiles.Missing(layout);
        if (endpoint.PlainHttp)
        {
            throw new RefusalException("The endpoint has no certificate (--plain-http), and tokens must not be sent without one.");
        }

        if (port is < 1 or > ushort.MaxValue || port == endpoint.Port)
        {
            throw new RefusalException($"A port is a number from 1 to {ushort.MaxValue}, and {endpoint.Port} is the endpoint's.");
        }

        var listens = new IPEndPoint(IPAddress.Parse(endpoint.Address), port);
        ListenAddress.RequireFree(listens, FileOf(layout).Read()?.Listens);
        var address = listens.ToString();
        FileOf(layout).Change(old => (old ?? new VaultRecord(VaultRecord.CurrentFormat, "", "", [], [])) with { Listens = address, Region = endpoint.Region });
        await new SupervisorControl(layout, time).StartAsync(cancel);
        return address;
    }

    /// <summary>Returns a new token with the permissions of an IAM user. Only its hash is stored.</summary>
    public string CreateToken(string userId, string name)
    {
        var token = "hvs." + RandomNumberGenerator.GetString("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789", 43);
        Change(vault =>
            vault.Tokens.Any(other => other.Name == name) ? throw new RefusalException($"There is a token {name} already.")
            : vault.Tokens.Length >= MaxTokens ? throw new RefusalException($"There are {MaxTokens} tokens, which is the maximum.")
            : vault with
            {
                Tokens =
                [
                    .. vault.Tokens,
                    new VaultToken(Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(token))), userId, name, time.GetUtcNow()),
                ],
            }
        );
        return token;
    }

    public void DeleteToken(string name) =>
        Change(record =>
            record.Tokens.Any(token => token.Name == name)
                ? record with
                {
                    Tokens = [.. record.Tokens.Where(token => token.Name != name)],
                }
                : throw new RefusalException($"There is no token {name}.")
        );

    /// <summary>Adds a secret. Its data key is generated when a program reads it for the first time.</summary>
    public void AddSecret(string mount, string id, string kmsKey)
    {
        if (!PathPart().IsMatch(mount) || !PathPart().IsMatch(id) || mount is "transit" or "sys" or "auth")
        {
            throw new RefusalException("Mount and id have letters, digits, - and _; transit, sys and auth are Vault's own mounts.");
        }

        bool IsSame(VaultSecret secret) => secret.Mount == mount && secret.Id == id;
        Change(record =>
            record.Secrets.Any(secret => IsSame(secret) && secret.Ciphertext is not null)
                ? throw new RefusalException(
                    $"The secret {mount}/{id} already exists. It is not replaced, because data that is encrypted under it would be lost."
                )
                : record with
                {
                    Secrets = [.. record.Secrets.Where(secret => !IsSame(secret)), new VaultSecret(mount, id, kmsKey, null, time.GetUtcNow())],
                }
        );
    }

    private void Change(Func<VaultRecord, VaultRecord> change) => FileOf(layout).Change(old => change(old ?? throw NotServed()));

    private RefusalException NotServed() => new($"{layout.Root} does not serve Vault's clients yet.", OwnCommand.In(layout, "vault serve"));

    [GeneratedRegex(@"\A[A-Za-z0-9_-]{1,64}\z")]
    private static partial Regex PathPart();
}
