using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Strongroom.Aws.Identities;

namespace Strongroom.Aws.Tests.Iam;

/// <summary>An approval signs the whole request, and a repeated command gets the same text.</summary>
public sealed partial class RightsTextTests(IamWorld world) : IClassFixture<IamWorld>
{
    private const string Allow = "PolicyDocument=" + IamWorld.All,
        Deny = "PolicyDocument={'Statement':{'Effect':'Deny','Action':'*','Resource':'*'}}",
        Trust = "PolicyDocument={'Statement':{'Effect':'Allow','Principal':'*','Action':'<--trust-policy-file|sts:AssumeRole|sts:Assume*>'}}",
        Session = "MaxSessionDuration=<--longest-session|7200|7300>",
        Provider = "PutOpenIDConnectProvider&Url=https://<ISSUER|a|b>.example&ClientIDList=['<--audience|a|b>']";

    // A request is an IAM operation, or a record's path and content. <OPTION|A|B> gives two values of a field.
    private static readonly (string Command, string Request)[] Rows =
    [
        ("console login", "console-addresses/x {'user_id':'<--user|a|b>'}"),
        ("console enable", "settings/new-console-proxies {'name':'new-console-proxies','value':'<--proxy|a|b>'}"),
        (
            "console oidc enable",
            "shared-settings/console {'provider':{'issuer':'<--issuer|a|b>','client_id':'<--client-id|a|b>','scopes':'<--scopes|a|b>',"
                + "'client_secret':<--client-secret-file|'hidden1'|'hidden2'>,'groups_claim':'<--groups-claim|a|b>','name_claim':'<--name-claim|a|b>',"
                + $"'authorities':'<--ca|{Ca()}|{Ca()}>',"
                + "'roles':[{'group':'<--group-role|a|b>','role_id':'<--group-role|a|b>'}]}}"
        ),
        ("endpoint proxy-protocol set", "settings/proxies {'name':'proxies','value':'<IP|a|b>'}"),
        ("iam group add", "AddUserToGroup&GroupName=<GROUP|a|b>&UserName=<--user|c|d>"),
        ("iam group remove", "RemoveUserFromGroup&GroupName=<GROUP|c|d>&UserName=<--user|a|b>"),
        ("iam access-key create", "CreateAccessKey&UserName=<--user|a|b>"),
        ("iam policy delete", "DeleteUserPolicy&UserName=<--user|a|b>&PolicyName=<NAME|c|d>"),
        ("iam policy delete", "DeleteRolePolicy&RoleName=<--iam-role|a|b>&PolicyName=c"),
        ("iam policy delete", "DeleteGroupPolicy&GroupName=<--group|c|d>&PolicyName=p"),
        ("iam policy create", "PutUserPolicy&UserName=<--user|a|b>&PolicyName=<NAME|a|b>&" + Allow),
        ("iam policy create", "PutGroupPolicy&GroupName=<--group|c|d>&PolicyName=<NAME|a|b>&" + Allow),
        ("iam policy create", "PutRolePolicy&RoleName=<--iam-role|a|b>&PolicyName=a&" + WithSid(Allow, "<--policy-file|a|b>")),
        ("iam oidc-provider create", $"{Provider}&Authorities=<--ca|{Ca()}|{Ca()}>"),
        ("iam oidc-provider create", $"{Provider}&<--system-cas|TrustsSystem=true|Authorities={Ca()}>"),
        ("iam oidc-provider create", $"{Provider}&Keys=<--keys|{KeySet()}|{KeySet()}>"),
        ("iam role create", $"CreateRole&RoleName=<NAME|x|y>&Path=<--path|/a/|/b/>&{Trust}&{Session}"),
        ("iam role set", $"UpdateAssumeRolePolicy&RoleName=<NAME|a|b>&{Trust}"),
        ("iam role set", $"UpdateRole&RoleName=a&{Session}"),
        ("vault token create", "vault-tokens/x {'Name':'<NAME|a|b>','UserId':'<--user|a|b>'}"),
        ("xks credential create", "xks-stores/x {'Path':'<--prefix|a|b>','Credentials':[1],'Keys':[],'Principals':[]}"),
        ("xks key-store create", "xks-stores/x {'Path':'<PREFIX|a|b>','Credentials':[],'Keys':['<--hsm-key|a|b>'],'Principals':['<--principal|a|b>']}"),
    ];

    private static readonly (string Command, string Options, string Reason)[] Others =
    [
        ("*", "--as --as-password-file --as-signature-file --approval --wait --token-file", "they supply the approval"),
        ("*", "--dir --json --out --for", "concerns only local files and output"),
        ("*", "--account", "is part of each ARN"),
        ("console enable", "--listen --public-url --certificate --certificate-key --idle-minutes", "needs no approval"),
        ("endpoint proxy-protocol set", "--none", "needs no approval"),
        ("iam group delete", "GROUP", "RightsPairTests"),
        ("iam access-key enable", "ID", "is in the text, but is random"),
        ("kmip client create", "--user NAME --scope --kms-key --days --client-cert", "KmipOperationTextsTests"),
        ("kmip client renew", "NAME --days --client-cert", "KmipOperationTextsTests"),
        ("kmip scope set", "SCOPE --kms-key", "KmipOperationTextsTests"),
        ("kmip object restore", "ID --scope --activate --allow-get --without-taken-names", "KmipOperationTextsTests"),
    ];

    [Fact]
    public void Each_field_changes_the_text()
    {
        CreateIdentities();

        Assert.All(Rows, row =>
        {
            var text = TextOf(row.Request, changedAt: -1);
            Assert.Equal(text, TextOf(row.Request, changedAt: -1));
            Assert.DoesNotContain("hidden", text, StringComparison.Ordinal);
            Assert.All(Field().Matches(row.Request).ToArray(), one => Assert.NotEqual(text, TextOf(row.Request, one.Index)));
        });
    }

    [Fact]
    public void Text_names_the_keys_of_an_issuer() =>
        Assert.Contains("[RSA \"a\" (RFC 7638 thumbprint ", TextOf($"{Provider}&Keys={KeySet()}", changedAt: -1), StringComparison.Ordinal);

    [Fact]
    public void Each_option_of_a_guarded_command_has_a_row()
    {
        var guarded = File.ReadAllText(Path.Combine(Repository.Folder, "src/programs/Strongroom.AdminCli/Approvals/RightsCommands.cs"));
        var options = (
            from section in File.ReadAllText(Path.Combine(Repository.Folder, "docs/reference/commands-strongroom.md")).Split("# strongroom ")
            let command = section.Split('\n')[0]
            where guarded.Contains($"\"{command}\",", StringComparison.Ordinal)
            from line in section.Split('\n')
            where line.StartsWith("| `", StringComparison.Ordinal)
            select (Command: command, Name: line.Replace("-d, ", "", StringComparison.Ordinal).Split('`', ' ')[2].Trim('<', '>'))
        ).ToArray();

        Assert.NotEmpty(options);
        Assert.All(options, option =>
            Assert.True(
                Rows.Any(row => row.Command == option.Command && row.Request.Contains($"<{option.Name}|", StringComparison.Ordinal))
                    || Others.Any(row => (row.Command == "*" || row.Command == option.Command) && row.Options.Split(' ').Contains(option.Name)),
                "Put this option into the approved text, and add it to Rows."
            )
        );
    }

    private static string WithSid(string policy, string sid) => policy.Replace("'Effect'", $"'Sid':'{sid}','Effect'", StringComparison.Ordinal);

    private static string Ca()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=ca", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UnixEpoch,
            DateTimeOffset.UnixEpoch.AddYears(70)
        );
        return certificate.ExportCertificatePem().ReplaceLineEndings(" ");
    }

    private static string KeySet()
    {
        using var key = RSA.Create(2048);
        return "{'keys':[{'kty':'RSA','kid':'a','e':'AQAB','n':'" + Base64Url.EncodeToString(key.ExportParameters(false).Modulus) + "'}]}";
    }

    [GeneratedRegex(@"<(?:--[a-z-]+|[A-Z]+)\|([^|]*)\|([^>]*)>")]
    private static partial Regex Field();

    // The groups a and b allow everything. The users a and b are in the groups c and d, which deny everything.
    private void CreateIdentities()
    {
        foreach (var name in "abcd")
        {
            world.Run($"CreateUser&UserName={name}");
            world.Run($"CreateRole&RoleName={name}&PolicyDocument={IamWorld.Trust}");
            world.Run($"CreateGroup&GroupName={name}");
            world.Run($"PutGroupPolicy&GroupName={name}&PolicyName=p&" + (name < 'c' ? Allow : WithSid(Deny, $"group{name}")));
        }

        foreach (var (holder, name) in "ab".SelectMany(_ => "cd", (first, second) => (first, second)))
        {
            world.Run($"AddUserToGroup&GroupName={name}&UserName={holder}");
            world.Run($"PutUserPolicy&UserName={holder}&PolicyName={name}&" + WithSid(Deny, $"{name}"));
            world.Run($"PutRolePolicy&RoleName={holder}&PolicyName={name}&" + WithSid(Deny, $"{name}"));
        }
    }

    private string TextOf(string template, int changedAt)
    {
        var request = Field().Replace(template, one => one.Groups[one.Index == changedAt ? 2 : 1].Value);
        var before = world.Api.Identities.Records.Read();
        if (char.IsUpper(request[0]))
        {
            var text = world.Run(request);
            world.Api.Identities.Records.Change(_ => before);
            return Assert.IsType<string>(text);
        }

        var parts = request.Replace('\'', '"').Split(' ', 2);
        var content = parts[0] == "shared-settings/console" ? new JsonObject { ["name"] = "console", ["json"] = parts[1] }.ToJsonString() : parts[1];
        return Assert.IsType<string>(RightsGain.Describe(before, [new(parts[0], Encoding.UTF8.GetBytes(content))]));
    }
}
