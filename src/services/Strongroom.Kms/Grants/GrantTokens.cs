using System.Text;

namespace Strongroom.Kms.Grants;

/// <summary>
/// A grant token identifies a grant. It is not secret. Callers do not need it, because a grant takes effect as soon as its creation
/// is acknowledged. But a wrong token is refused.
/// </summary>
internal static class GrantTokens
{
    public static string Of(GrantRecord grant) => Convert.ToBase64String(Encoding.UTF8.GetBytes(grant.Path));

    /// <exception cref="AwsException">The grant does not exist in the region of the call.</exception>
    public static GrantRecord Find(KmsState state, AwsCall call, string token)
    {
        var bytes = new byte[token.Length];
        return
            Convert.TryFromBase64String(token, bytes, out var length)
            && Encoding.UTF8.GetString(bytes, 0, length).Split('/') is ["grants", var region, var key, var id]
            && region == call.Region
            && state.GrantsOf(new KeyName(region, key)).ById.GetValueOrDefault(id) is { } grant
            ? grant
            : throw new AwsException("InvalidGrantTokenException", "The grant token is not valid.");
    }

    /// <summary>Checks the grant tokens in a request.</summary>
    public static void Check(KmsState state, AwsCall call)
    {
        foreach (var token in call.Input.Texts("GrantTokens"))
        {
            Find(state, call, token);
        }
    }
}
