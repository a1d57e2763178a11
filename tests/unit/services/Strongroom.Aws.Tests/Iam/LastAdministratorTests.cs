using static Strongroom.Aws.Tests.Iam.IamWorld;

namespace Strongroom.Aws.Tests.Iam;

/// <summary>The user admin has one access key, whose id is written as KEY. At first, an inline policy makes it the only administrator.</summary>
public sealed class LastAdministratorTests : IAsyncLifetime
{
    private const string Nothing = "{'Statement':{'Effect':'Deny','Action':'*','Resource':'*'}}";
    private const string DropInline = "DeleteUserPolicy&UserName=admin&PolicyName=INLINE";
    private const string InGroup =
        $"CreateGroup&GroupName=g;PutGroupPolicy&GroupName=g&PolicyName=p&PolicyDocument={All};AddUserToGroup&GroupName=g&UserName=admin";
    private const string Managed = $"CreatePolicy&PolicyName=m&PolicyDocument={All};AttachUserPolicy&UserName=admin&PolicyArn=~policy/m";
    private const string Second = $"CreateUser&UserName=second;PutUserPolicy&UserName=second&PolicyName=p&PolicyDocument={All}";
    private const string TrustsAdmin = "{'Statement':{'Effect':'Allow','Principal':{'AWS':'~user/admin'},'Action':'sts:AssumeRole'}}";
    private const string AdminRole = $"PutRolePolicy&RoleName=r&PolicyName=p&PolicyDocument={All}";

    private readonly IamWorld _world = new();

    public ValueTask InitializeAsync() => _world.InitializeAsync();

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    [Theory]
    [InlineData("", DropInline)]
    [InlineData("", "DeleteAccessKey&AccessKeyId=KEY")]
    [InlineData("", "UpdateAccessKey&AccessKeyId=KEY&Status=Inactive")]
    [InlineData("", $"PutUserPolicy&UserName=admin&PolicyName=deny&PolicyDocument={Nothing}")]
    [InlineData($"{InGroup};{DropInline}", "RemoveUserFromGroup&GroupName=g&UserName=admin")]
    [InlineData($"{InGroup};{DropInline}", "DeleteGroupPolicy&GroupName=g&PolicyName=p")]
    [InlineData($"{Managed};{DropInline}", "DetachUserPolicy&UserName=admin&PolicyArn=~policy/m")]
    [InlineData(Managed, $"CreatePolicyVersion&PolicyArn=~policy/m&PolicyDocument={Nothing}&SetAsDefault=true")]
    [InlineData(Second, DropInline)] // The second user has no credentials.
    [InlineData($"CreateRole&RoleName=r&PolicyDocument={TrustsAdmin};{AdminRole}", "DeleteAccessKey&AccessKeyId=KEY")]
    public async Task Api_refuses_to_lock_everybody_out_but_the_operator_can(string preparation, string change)
    {
        Prepare(preparation);

        var refusal = await _world.CallAsync(Fill(change));

        Assert.Equal("InvalidInput", refusal["Code"]);
        Assert.Contains("would have no administrator", refusal["Message"], StringComparison.Ordinal);
        await _world.ExpectAsync("ListUsers");
        _world.Run(Fill(change));
        Assert.NotEqual("", (await _world.CallAsync("ListUsers"))["Code"]);
    }

    [Theory]
    [InlineData($"{Second};CreateAccessKey&UserName=second", DropInline)]
    [InlineData("CreateAccessKey&UserName=admin", "DeleteAccessKey&AccessKeyId=KEY")]
    [InlineData(InGroup, DropInline)]
    [InlineData($"CreateRole&RoleName=r&PolicyDocument={TrustsAdmin};{AdminRole}", DropInline)]
    public async Task Api_makes_the_change_when_an_administrator_remains(string preparation, string change)
    {
        Prepare(preparation);

        Assert.Equal("", (await _world.CallAsync(Fill(change)))["Code"]);
    }

    private void Prepare(string operations)
    {
        foreach (var operation in operations.Split(';', StringSplitOptions.RemoveEmptyEntries))
        {
            _world.Run(Fill(operation));
        }
    }

    private string Fill(string form)
    {
        var inline = _world.Api.Identities.Read().Record.Users[0].Policies.FirstOrDefault()?.Name;
        return form.Replace("KEY", _world.Api.Admin.Id, StringComparison.Ordinal).Replace("INLINE", inline, StringComparison.Ordinal);
    }
}
