using System.Text.Json;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using static Strongroom.Aws.Tests.Iam.IamWorld;

namespace Strongroom.Aws.Tests.Iam;

public sealed class IamApiTests(IamWorld world) : IClassFixture<IamWorld>
{
    private const string Blue = "Tags.member.1.Key=team&Tags.member.1.Value=blue",
        Nothing = "{'Statement':{'Effect':'Deny','Action':'*','Resource':'*'}}";

    [Theory]
    [InlineData("User", "")]
    [InlineData("Group", "")]
    [InlineData("Role", $"&AssumeRolePolicyDocument={Trust}")]
    public async Task Holder_has_inline_and_managed_policies(string kind, string more)
    {
        var (name, arn) = ($"{kind}Name=one", $"PolicyArn=~policy/{kind}/{kind}");
        await world.ExpectAsync(
            $"""
            Create{kind}&{name}&PermissionsBoundary=~policy/p{more} > ValidationError
            Create{kind}&{name}&Path=/a/{more} > Path=/a/
            Create{kind}&{name}{more} > EntityAlreadyExists
            List{kind}s&PathPrefix=/a > {name}
            Put{kind}Policy&{name}&PolicyName=p&PolicyDocument=[] > MalformedPolicyDocument
            Put{kind}Policy&{name}&PolicyName=p&PolicyDocument={All}
            Get{kind}Policy&{name}&PolicyName=p > PolicyDocument={Uri.EscapeDataString(All.Replace('\'', '"'))}
            List{kind}Policies&{name} > member=p
            Delete{kind}&{name} > DeleteConflict
            Delete{kind}Policy&{name}&PolicyName=p
            Attach{kind}Policy&{name}&{arn} > NoSuchEntity
            CreatePolicy&PolicyName={kind}&Path=/{kind}/&Description=d&PolicyDocument={All} > Description=d
            ListPolicies&PathPrefix=/{kind}/&OnlyAttached=true > PolicyName=
            Attach{kind}Policy&{name}&{arn}
            ListPolicies&PathPrefix=/{kind}/&OnlyAttached=true > AttachmentCount=1
            ListPolicies&Scope=AWS > PolicyName=
            ListAttached{kind}Policies&{name} > PolicyName={kind}
            ListEntitiesForPolicy&{arn}&EntityFilter={kind} > {name}
            ListEntitiesForPolicy&{arn}&EntityFilter=AWSManagedPolicy > {kind}Name=
            ListEntitiesForPolicy&{arn}&PolicyUsageFilter=PermissionsBoundary > {kind}Name=
            DeletePolicy&{arn} > DeleteConflict
            Detach{kind}Policy&{name}&{arn}
            DeletePolicy&{arn}
            Delete{kind}&{name}
            Get{kind}&{name} > NoSuchEntity
            """
        );
    }

    [Theory]
    [InlineData("User", "UserName=tagged", "UserName=tagged")]
    [InlineData("Role", $"RoleName=tagged&AssumeRolePolicyDocument={Trust}", "RoleName=tagged")]
    [InlineData("Policy", $"PolicyName=tagged&PolicyDocument={All}", "PolicyArn=~policy/tagged")]
    [InlineData("OpenIDConnectProvider", "Url=https://localhost/tagged", "OpenIDConnectProviderArn=~oidc-provider/localhost/tagged")]
    public async Task Tags_are_listed_in_pages(string kind, string created, string name)
    {
        var page = await world.ExpectAsync(
            $"""
            Create{kind}&{created}&{Blue} > Value=blue
            Tag{kind}&{name}&Tags.member.1.Key=aws:a&Tags.member.1.Value= > InvalidInput
            Tag{kind}&{name}&Tags.member.1.Key=a&Tags.member.1.Value=
            List{kind}Tags&{name}&Marker=x > InvalidInput
            List{kind}Tags&{name}&MaxItems=1 > Key=a
            """
        );
        await world.ExpectAsync(
            $"List{kind}Tags&{name}&Marker={page["Marker"]} > Key=team\nUntag{kind}&{name}&TagKeys.member.1=TEAM\nGet{kind}&{name} > Key=a"
        );
    }

    [Fact]
    public async Task Default_version_of_a_groups_policy_decides()
    {
        const string Arn = "PolicyArn=~policy/v";
        var key = await world.ExpectAsync(
            $"""
            CreateSAMLProvider > InvalidAction
            CreateUser&UserName=v
            CreateGroup&GroupName=v
            AddUserToGroup&GroupName=v&UserName=v
            GetGroup&GroupName=v > UserName=v
            CreatePolicy&PolicyName=v&PolicyDocument={Nothing}
            AttachGroupPolicy&GroupName=v&{Arn}
            CreatePolicyVersion&{Arn}&PolicyDocument={All} > IsDefaultVersion=false
            CreateAccessKey&UserName=v
            """
        );
        await world.ExpectAsync("GetUser > AccessDenied", key);
        Assert.Contains("give the policy", world.Run($"SetDefaultPolicyVersion&{Arn}&VersionId=v2"), StringComparison.Ordinal);
        await world.ExpectAsync("GetUser > AccessDenied", await world.ExpectAsync("GetSessionToken", key));
        await world.ExpectAsync(
            $"""
            GetUser > UserName=v
            CreatePolicyVersion&{Arn}&PolicyDocument={All}&SetAsDefault=true
            DeletePolicyVersion&{Arn}&VersionId=v3 > DeleteConflict
            DeletePolicyVersion&{Arn}&VersionId=v2
            ListPolicyVersions&{Arn} > VersionId=v3,v1
            DeleteAccessKey&AccessKeyId={world.Api.Admin.Id} > NoSuchEntity
            UpdateAccessKey&AccessKeyId={key["AccessKeyId"]}&Status=Inactive
            GetUser > InvalidClientTokenId
            """,
            key
        );
    }

    [Fact]
    public async Task Session_tags_and_policies_limit_a_role()
    {
        const string Assume = "AssumeRole&RoleArn=~role/s&RoleSessionName=job",
            IfBlue =
                "{'Statement':{'Effect':'Allow','Action':['iam:List*','iam:CreateUser'],'Resource':'*','Condition':{'StringEquals':{'aws:PrincipalTag/team':'blue'}}}}";
        var plain = await world.ExpectAsync(
            $"""
            CreateRole&RoleName=s&AssumeRolePolicyDocument={Trust}
            PutRolePolicy&RoleName=s&PolicyName=p&PolicyDocument={IfBlue}
            CreatePolicy&PolicyName=s&PolicyDocument={All}
            UpdateRole&RoleName=s&MaxSessionDuration=7200&Description=d
            GetRole&RoleName=s > Description=d
            {Assume}&PolicyArns.member.1.arn=~policy/none > MalformedPolicyDocument
            {Assume}{string.Concat(Enumerable.Range(1, 30).Select(at => $"&Tags.member.{at}.Key={at}&Tags.member.{at}.Value={at:D200}"))} > PackedPolicyTooLarge
            {Assume}&DurationSeconds=7200
            """
        );
        await world.ExpectAsync("ListUsers > AccessDenied", plain);
        await world.ExpectAsync("ListUsers > AccessDenied", await world.ExpectAsync($"ListUsers\n{Assume}", await world.ExpectAsync($"{Assume}&{Blue}")));
        var transitive = await world.ExpectAsync($"{Assume}&{Blue}&TransitiveTagKeys.member.1=team");
        await world.ExpectAsync("ListUsers", await world.ExpectAsync($"{Assume}&{Blue} > ValidationError\n{Assume}", transitive));
        await world.ExpectAsync($"ListUsers > AccessDenied\n{Assume} > AccessDenied", await world.ExpectAsync($"{Assume}&{Blue}&Policy={Nothing}"));

        var managed = await world.ExpectAsync($"TagRole&RoleName=s&{Blue}\n{Assume}&PolicyArns.member.1.arn=~policy/s");
        await world.ExpectAsync($"CreateUser&UserName=s&{Blue} > AccessDenied\nCreateUser&UserName=s", managed);
        world.Run("DeletePolicy&PolicyArn=~policy/s");
        await world.ExpectAsync("ListUsers > AccessDenied", managed);

        world.Api.Identities.Change(all => all.With(all.FindRole(world.Api.Account, "s") with { HasCurrentTrust = false }));
        await world.ExpectAsync($"{Assume}\n{Assume}&{Blue} > AccessDenied");
    }

    [Fact]
    public async Task Last_use_of_an_access_key_needs_the_permission_for_its_user()
    {
        const string Own = "{'Statement':{'Effect':'Allow','Action':'iam:Get*','Resource':'~user/used'}}",
            Ask = "GetAccessKeyLastUsed&AccessKeyId=";
        var key = await world.ExpectAsync(
            $"CreateUser&UserName=used\nPutUserPolicy&UserName=used&PolicyName=p&PolicyDocument={Own}\nCreateAccessKey&UserName=used"
        );
        await world.ExpectAsync($"{Ask}{key["AccessKeyId"]} > ServiceName=N/A\n{Ask}AKIAAAAAAAAAAAAAAAAA > NoSuchEntity");
        await world.ExpectAsync($"{Ask}{key["AccessKeyId"]} > UserName=used\n{Ask}{world.Api.Admin.Id} > AccessDenied", key);
    }

    [Fact]
    public async Task Last_use_of_an_access_key_includes_other_machines()
    {
        var id = (await world.ExpectAsync("CreateUser&UserName=afar\nCreateAccessKey&UserName=afar"))["AccessKeyId"];
        var use = new AccessKeyUse(DateTimeOffset.UnixEpoch, "kms", "eu-west-1");
        world.Api.Identities.Records.Change(all => SharedKeyUses.Merge(all, new Dictionary<string, AccessKeyUse> { [id] = use }));
        await world.ExpectAsync($"GetAccessKeyLastUsed&AccessKeyId={id} > Region=eu-west-1");
    }

    [Fact]
    public async Task Policies_have_the_limits_of_AWS()
    {
        const string Put = "PutUserPolicy&UserName=long&PolicyName=p&PolicyDocument=",
            Labelled = "{'Sid':'a','Effect':'Allow','Action':'*','Resource':'*'}";
        var large = $"{{'Id':'{new string('x', 7800)}',{All[1..]}";
        await world.ExpectAsync($"CreateUser&UserName=long\n{Put}{large}\nCreatePolicy&PolicyName=long&PolicyDocument={large} > LimitExceeded");
        await world.ExpectAsync($"{Put}{{'Id':[],{All[1..]} > MalformedPolicyDocument\n{Put}{{'Statement':[{Labelled},{Labelled}]}} > MalformedPolicyDocument");
    }

    [Fact]
    public void Only_gains_need_approval()
    {
        const string Provider = "Url=https://localhost/g";
        string[] steps =
        [
            "-DisableIamApi",
            "+EnableIamApi",
            "-CreateUser&UserName=g",
            "+TagUser&UserName=g&Tags=[{'Key':'a'}]",
            "+UntagUser&UserName=g&TagKeys=['a']",
            $"-CreatePolicy&PolicyName=g&PolicyDocument={All}",
            "+AttachUserPolicy&UserName=g&PolicyArn=~policy/g",
            $"-CreatePolicyVersion&PolicyArn=~policy/g&SetAsDefault=true&PolicyDocument={Nothing}",
            "+DetachUserPolicy&UserName=g&PolicyArn=~policy/g",
            $"+CreateOpenIDConnectProvider&{Provider}",
            $"+AddClientIDToOpenIDConnectProvider&{Provider}&ClientID=a",
            $"-RemoveClientIDFromOpenIDConnectProvider&{Provider}&ClientID=a",
            $"+AddClientIDToOpenIDConnectProvider&{Provider}&ClientID=a",
            $"+UpdateOpenIDConnectProviderThumbprint&{Provider}&ThumbprintList=['{1:D40}']",
            $"-DeleteOpenIDConnectProvider&{Provider}",
        ];
        Assert.All(steps, step => Assert.Equal(step[0] == '+', world.Run(step[1..]) is not null));
    }

    [Fact]
    public void Accounts_have_format_1_while_it_suffices()
    {
        var plain = new IdentityRecord(1, ["000000000001"], []);
        var newer = RecordSet.Empty.WithIdentities(plain with { ServesApi = true });
        Assert.Equal("""{"format":2,"accounts":["000000000001"],"serves_api":true}"""u8.ToArray(), newer.ContentOf("accounts/all"));
        Assert.Throws<JsonException>(() => ReadAsList(newer));
        Assert.Equal(plain.Accounts, ReadAsList(newer.WithIdentities(plain)));
        Assert.Throws<IdentityException>(() => newer.Apply([new("accounts/all", """{"format":3}"""u8.ToArray())]).Identities());

        static string[]? ReadAsList(RecordSet records) => JsonSerializer.Deserialize(records.ContentOf("accounts/all"), IdentityJson.Default.StringArray);
    }
}
