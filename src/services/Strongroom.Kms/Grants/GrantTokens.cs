using System.Text;

namespace Strongroom.Kms.Grants;

/// <summary>Identifies a grant. Not secret, and not needed: a grant is in effect once it is acknowledged.</summary>
internal static class GrantTokens
{
    public static string Of(GrantRecord grant) => Convert.ToBase64String(Encoding.UTF8.GetBytes(grant.Path));

    /// <exception cref="AwsException">The grant does not exist in the region of the call.</exception>
    public static GrantRecord Find(KmsState state, AwsCall call, string token)
    {
        var (key, id) = Parse(token);
        return key.Region == call.Region && state.GrantsOf(key).ById.TryGetValue(id, out var grant) ? grant : throw Invalid();
    }

    /// <summary>Checks only the tokens' form: a keyring also sends those of other regions and revoked grants.</summary>
    public static void Check(AwsCall call)
    {
        foreach (var token in call.Input.Texts("GrantTokens"))
        {
            Parse(token); // Throws if the token is malformed.
        }
    }

    private static (KeyName Key, string Id) Parse(string token)
    {
        var bytes = new byte[token.Length];
        var path = Convert.TryFromBase64String(token, bytes, out var length) ? Encoding.UTF8.GetString(bytes, 0, length) : "";
        return path.Split('/') is ["grants", var region, var key, var id] ? (new KeyName(region, key), id) : throw Invalid();
    }

    private static AwsException Invalid() => new("InvalidGrantTokenException", "The grant token is not valid.");
}
