using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Strongroom.Aws;
using Strongroom.Aws.Clients;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Setup.Development;
using Strongroom.Kms.Databases;
using Strongroom.Kms.Maintenance;

namespace Strongroom.Deployment.Servers.VaultServing;

/// <summary>Sets up the servers for Vault's clients, and manages their tokens and secrets.</summary>
public sealed partial class VaultSetup(Layout layout, TimeProvider time)
{
    private const int MaxTokens = 1000;

    private readonly EndpointFiles _endpoint = new(layout);

    private DeploymentRecords Records => _endpoint.Records;

    /// <summary>Returns this machine's address for clients, and the deployment's tokens and secrets in the order of their creation.</summary>
    public (IPEndPoint Listens, VaultToken[] Tokens, VaultSecret[] Secrets) Read()
    {
        var all = Records.ReadNewest();
        return (
            _endpoint.AddressOf(ServiceSettings.Vault) ?? throw NotServedError(),
            [.. all.All(VaultToken.Kind).OrderBy(token => token.Created)],
            [.. all.All(VaultSecret.Kind).OrderBy(secret => secret.Created)]
        );
    }

    /// <summary>Starts the server on every machine, at its endpoint's address. Keeps tokens and secrets.</summary>
    /// <returns>This machine's IP address and port.</returns>
    public async Task<string> ServeAsync(int port, CancellationToken cancel)
    {
        var endpoint = _endpoint.Read() ?? throw EndpointFiles.NoEndpointRefusal(layout);
        if (endpoint.PlainHttp)
        {
            throw new RefusalException(
                DevelopmentMode.IsOn(layout)
                    ? "Development mode does not serve Vault's clients. Use a deployment of `strongroom quickstart`."
                    : "The endpoint has no certificate (--plain-http), and tokens must not be sent without one."
            );
        }

        if (port is < 1 or > ushort.MaxValue || port == endpoint.Port)
        {
            throw new RefusalException($"A port is a number from 1 to {ushort.MaxValue}, and {endpoint.Port} is the endpoint's.");
        }

        var listens = new IPEndPoint(IPAddress.Parse(endpoint.Address), port);
        ListenAddress.RequireFree(listens, _endpoint.AddressOf(ServiceSettings.Vault)?.ToString());
        Records.Change(all => all.With(ServiceSettings.Kind, new ServiceSettings(ServiceSettings.Vault, Records.Machine, port) { Region = endpoint.Region }));
        await new SupervisorControl(layout, time).StartAsync(cancel);
        return listens.ToString();
    }

    /// <summary>Returns a new token with the permissions of an IAM user. Only its hash is stored.</summary>
    public string CreateToken(string userId, string name)
    {
        var token = "hvs." + RandomNumberGenerator.GetString("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789", 43);
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(token)));
        Change(all =>
        {
            if (all.All(VaultToken.Kind).Any(other => other.Name == name))
            {
                throw new RefusalException($"There is a token {name} already.");
            }

            if (all.All(VaultToken.Kind).Count() >= MaxTokens)
            {
                throw new RefusalException($"There are {MaxTokens} tokens, which is the maximum.");
            }

            return all.With(VaultToken.Kind, new VaultToken(hash, userId, name, time.GetUtcNow(), Records.Machine));
        });
        return token;
    }

    /// <summary>Deletes all tokens with this name. Several machines may each have imported one.</summary>
    public void DeleteToken(string name) =>
        Change(all =>
            all.All(VaultToken.Kind).Any(token => token.Name == name)
                ? all.Without(VaultToken.Kind, token => token.Name == name)
                : throw new RefusalException($"There is no token {name}.")
        );

    /// <summary>Generates a data key, and stores it as a secret. An existing data key under the same KMS key is kept.</summary>
    /// <param name="findAccess">Returns the operator's credentials.</param>
    /// <exception cref="RefusalException">The data key can't be generated now. Nothing is stored then.</exception>
    public async Task AddSecretAsync(string mount, string id, string kmsKey, Func<KmsAccess> findAccess, CancellationToken cancel)
    {
        RequirePath(mount, id);
        if (mount == VaultSecret.RetiredMount)
        {
            throw new RefusalException($"The mount {mount} is for secrets that no data needs, so their KMS keys can be deleted.", "Choose another --mount.");
        }

        var secret = new VaultSecret(mount, id, kmsKey, Ciphertext: null, time.GetUtcNow(), Records.Machine) { IsUnread = true };
        bool IsRepetition(RecordSet all) => VaultSecret.FindAtPath(all, secret.Path).Any(other => HasDataKeyUnder(other, kmsKey));
        var present = Change(all => all);
        if (IsRepetition(present))
        {
            return;
        }

        RequireReplaceable(VaultSecret.FindAtPath(present, secret.Path));
        await RequireKeyAsync(kmsKey, cancel);
        var generated = secret with { Ciphertext = await GenerateAsync(secret, findAccess, cancel) };
        Change(all => IsRepetition(all) ? all : WithSecret(all, generated));
    }

    /// <summary>Gives a secret another path. Its data key stays the same.</summary>
    /// <param name="machine">Chooses among several secrets at the path. Null: the only one, or else this machine's.</param>
    public void RenameSecret(string mount, string id, string? machine, string newMount, string newId) =>
        Change(all =>
        {
            var atPath = VaultSecret.FindAtPath(all, $"{mount}/{id}");
            bool IsOfWantedMachine(VaultSecret other) => other.Machine == (machine ?? Records.Machine);
            var chosen = atPath is [var only] && machine is null ? only : Array.Find(atPath, IsOfWantedMachine);
            if (chosen is not { } secret)
            {
                var machines = string.Join(", ", atPath.Select(copy => copy.Machine));
                throw new RefusalException(atPath is [] ? $"There is no secret {mount}/{id}." : $"Add --machine with one of these: {machines}.");
            }

            var others = all.Without(VaultSecret.Kind, other =>
                other.Path == secret.Path && (other.Ciphertext is null || other.Ciphertext == secret.Ciphertext)
            );
            var separated = secret.Separated ?? (VaultSecret.HaveDifferentDataKeys(atPath) ? time.GetUtcNow() : null);
            var moved = secret with { Mount = newMount, Id = newId, FirstPath = secret.FirstPath ?? secret.Path, Separated = separated };

            // Other machines may have had the same data key. Their tokens must keep it too.
            var renamed = WithSecret(others, moved);
            foreach (var copy in atPath.Where(other => other.Ciphertext == secret.Ciphertext))
            {
                renamed = renamed.With(VaultSecret.Kind, moved with { Machine = copy.Machine });
            }

            return renamed;
        });

    private async Task RequireKeyAsync(string kmsKey, CancellationToken cancel)
    {
        // A key that another machine has just created arrives within a second.
        var poll = new PollTimer(TimeSpan.FromSeconds(1), time);
        if (!await poll.WaitUntilAsync(MayExistAsync, cancel))
        {
            throw new RefusalException($"The KMS has no key {kmsKey}.", "Create the key and its alias first: aws kms create-key");
        }

        async Task<bool> MayExistAsync() =>
            await MaintenanceSocket.AskAsync(layout.KmsSocket, new() { FindKey = kmsKey }, cancel) is not { IsKeyMissing: true };
    }

    private async Task<string> GenerateAsync(VaultSecret secret, Func<KmsAccess> findAccess, CancellationToken cancel)
    {
        try
        {
            var access = findAccess();
            var region = ServiceSettings.Find(Records, ServiceSettings.Vault)?.Region ?? access.Region;
            using var kms = new KmsConnection(access with { Region = region }, time, KmsRetries.Transient);
            var answer = await kms.CallJsonAsync("GenerateDataKeyWithoutPlaintext", secret.ToDataKeyRequest(), cancel);
            return answer.Text("CiphertextBlob");
        }
        catch (KmsClientException failed)
        {
            throw new RefusalException(
                $"The secret {secret.Path} was not created, because it got no data key. {failed.Message}",
                "Correct that, and repeat the command. The KMS must serve, and allow you kms:GenerateDataKeyWithoutPlaintext.",
                failed
            );
        }
    }

    // kmsKey can be the name with which the secret was created, or the id that `vault secret list` shows.
    private static bool HasDataKeyUnder(VaultSecret secret, string kmsKey) =>
        secret.Ciphertext is not null && (secret.Key == kmsKey || SecretKeyUse.Of(secret)?.KeyId == kmsKey);

    private static void RequirePath(string mount, string id)
    {
        if (!PathPart().IsMatch(mount) || !PathPart().IsMatch(id) || mount is "transit" or "sys" or "auth")
        {
            throw new RefusalException("Mount and id have letters, digits, - and _; transit, sys and auth are Vault's own mounts.");
        }
    }

    private static void RequireReplaceable(VaultSecret[] atPath)
    {
        if (atPath is [{ Ciphertext: not null } existing, ..] and not [{ IsUnread: true }])
        {
            throw new RefusalException(
                $"The secret {existing.Path} already exists. Replacing it would lose the data that it encrypts.",
                "If no data needs it, first move it to the mount retired, with `strongroom vault secret rename`."
            );
        }
    }

    private static RecordSet WithSecret(RecordSet all, VaultSecret secret)
    {
        RequirePath(secret.Mount, secret.Id);
        var atPath = VaultSecret.FindAtPath(all, secret.Path);
        RequireReplaceable(atPath);
        if (atPath is [{ IsUnread: true } unread])
        {
            // Retire the data key instead of deleting it, because a client may have read it without that being recorded.
            var id = $"replaced-{RandomNumberGenerator.GetHexString(8, lowercase: true)}";
            var firstPath = unread.FirstPath ?? unread.Path;
            var retired = unread with { Mount = VaultSecret.RetiredMount, Id = id, FirstPath = firstPath };
            all = all.With(VaultSecret.Kind, retired);
        }

        return all.Without(VaultSecret.Kind, other => other.Path == secret.Path).With(VaultSecret.Kind, secret);
    }

    private RecordSet Change(Func<RecordSet, RecordSet> change)
    {
        if (!_endpoint.Exist)
        {
            throw NotServedError();
        }

        return Records.Change(all =>
        {
            var isServed = all.All(ServiceSettings.Kind).Any(settings => settings.Service == ServiceSettings.Vault);
            return isServed ? change(all) : throw NotServedError();
        });
    }

    private RefusalException NotServedError() => new($"{layout.Root} does not serve Vault's clients yet.", OwnCommand.In(layout, "vault enable"));

    [GeneratedRegex(@"\A[A-Za-z0-9_-]{1,64}\z")]
    private static partial Regex PathPart();
}
