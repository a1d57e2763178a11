using System.Text.RegularExpressions;
using Strongroom.Aws.Policies;

namespace Strongroom.Kms.Access;

/// <summary>Tells the console which calls would certainly be refused. See <see cref="IAwsApi.Forecast"/>.</summary>
internal sealed partial class KmsForecast(KmsState state, KeyAccess access)
{
    public void Check(AwsCall call)
    {
        if (call.Operation is "DescribeKeyAccess" or "ListKeyAccess")
        {
            call.Rights.RequirePossible(KeyAccessReport.Permission, "*");
        }

        // Operations that AWS does not have need the permission of a similar one.
        call = call.Operation switch
        {
            "DescribeKeyAccess" => call with { Operation = "GetKeyPolicy" },
            "ListKeyDetails" or "ListKeyAccess" => call with { Operation = "ListKeys" },
            "ListGrantDetails" => call with { Operation = "ListGrants" },
            _ => call,
        };
        var action = $"kms:{call.Operation}";
        var name = call.Input.OptionalText("KeyId");
        var alias = call.Input.OptionalText("AliasName");
        if (call.Operation is "CreateAlias" or "DeleteAlias")
        {
            call.Rights.RequirePossible(action, alias is null ? null : AliasRecord.ArnOf(call.Region, call.Caller.AccountId, alias));
        }
        else if (name is null || call.Operation == "ListAliases")
        {
            call.Rights.RequirePossible(action, "*");
            if (name is not null)
            {
                access.RequireWithoutPolicy(call); // ListAliases needs the key to exist, but ignores its policy.
            }

            return;
        }

        if (call.Operation == "CreateAlias" && alias is not null && !NewAlias().IsMatch(alias))
        {
            throw KmsErrors.Invalid("An alias has 1 to 250 letters, digits, slashes, underscores and hyphens. It can't begin with aws/.");
        }

        if (call.Operation == "CreateAlias" && alias is not null && state.Alias(call.Region, call.Caller.AccountId, alias) is not null)
        {
            throw new AwsException("AlreadyExistsException", $"Another key already has {alias}.");
        }

        var key = name is null ? null : access.RequireWithoutPolicy(call);
        if (key is not null && access.Forecast(call, call.Operation, key, Known.All) is { } reason)
        {
            throw call.Rights.Denied(action, key.Arn, reason);
        }
    }

    [GeneratedRegex(@"^alias/(?!aws/)[a-zA-Z0-9/_-]{1,250}\z")]
    private static partial Regex NewAlias();
}
