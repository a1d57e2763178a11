using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Files;

namespace Strongroom.Simulation.People;

/// <summary>Programs that call the KMS over HTTPS, as different IAM users.</summary>
internal sealed class AwsPrograms(Site site)
{
    /// <summary>The IAM user whose access keys the stories create and delete.</summary>
    public const string Employee = "employee";

    public string Account { get; private set; } = "";

    public AccessKey Admin { get; private set; } = null!;

    /// <summary>A user without an IAM policy.</summary>
    public AccessKey Guest { get; } = UniqueId.NewAccessKey(DateTimeOffset.UtcNow);

    public string GuestArn => $"arn:aws:iam::{Account}:user/guest";

    /// <summary>All access keys that <see cref="Employee"/> was ever to get.</summary>
    public List<AccessKey> EmployeeKeys { get; } = [];

    /// <summary>The newest temporary credentials, and the model's names for the key that may have sealed them.</summary>
    public (AccessKey Key, string Token, DateTimeOffset Expires, string[] SealedBy)? Session { get; set; }

    /// <summary>All tokens for Vault's API that were created.</summary>
    public List<string> VaultTokens { get; } = [];

    private Uri Url => new(new EndpointFiles(site.Layout).Read()!.Url);

    public void CreateUsers() =>
        ChangeIdentities(record =>
        {
            Account = record.Accounts[0];
            Admin = record.FindUser(Account, EndpointFiles.Administrator).Keys[0];
            record = record.WithUser(Account, "guest", DateTimeOffset.UtcNow).WithUser(Account, Employee, DateTimeOffset.UtcNow);
            record = record.WithPolicy(record.FindUser(Account, Employee), record.FindUser(Account, EndpointFiles.Administrator).Policies[0]);
            return record.WithKey(record.FindUser(Account, "guest"), Guest);
        });

    public void ChangeIdentities(Func<IdentityRecord, IdentityRecord> change)
    {
        var identities = new EndpointFiles(site.Layout).Identities;
        identities.Change(change);
    }

    public async Task<JsonNode> CallAsync(string operation, object input) => (await TryAsync(Admin, operation, input))!;

    /// <returns>Null if the KMS answers with one of the <paramref name="refusals"/>.</returns>
    public async Task<JsonNode?> TryAsync(AccessKey caller, string operation, object input, params string[] refusals)
    {
        var token = caller == Session?.Key ? Session?.Token : null;
        using var request = new RequestSigner(caller.Id, caller.Secret, EndpointRecord.DefaultRegion, "kms", token).Post(
            Url,
            JsonSerializer.SerializeToUtf8Bytes(input),
            DateTimeOffset.UtcNow,
            $"TrentService.{operation}"
        );
        using var response = await site.Here.Http.SendAsync(request);
        var answer = await response.Content.ReadAsStringAsync();
        return response.IsSuccessStatusCode ? JsonNode.Parse(answer.Length == 0 ? "{}" : answer)
            : refusals.Contains((string?)JsonNode.Parse(answer)!["__type"]) ? null
            : throw new HttpRequestException($"{operation}: {answer}");
    }

    public async Task<string> CallStsAsync(string form)
    {
        using var request = new RequestSigner(Admin.Id, Admin.Secret, EndpointRecord.DefaultRegion, "sts").Post(
            Url,
            Encoding.UTF8.GetBytes(form),
            DateTimeOffset.UtcNow
        );
        request.Content!.Headers.ContentType = new("application/x-www-form-urlencoded");
        using var response = await site.Here.Http.SendAsync(request);
        var answer = await response.Content.ReadAsStringAsync();
        return response.IsSuccessStatusCode ? answer : throw new HttpRequestException(answer);
    }
}
