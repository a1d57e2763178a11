namespace Strongroom.Files;

/// <summary>Recognizes the clusters of <c>strongroom dev</c> by their ids.</summary>
public static class DevelopmentCluster
{
    /// <summary>The beginning of such an id.</summary>
    public const string Prefix = "cluster-devonly";

    /// <summary>The length of such an id. Other ids are shorter, so none of them has this form by chance.</summary>
    public const int IdLength = 24;

    /// <summary>The crypto user of a PIN that names no user.</summary>
    public const string User = "crypto_user";

    /// <summary>Whether the cluster with this id is only for development.</summary>
    public static bool HasId(string id) => id is { Length: IdLength } && id.StartsWith(Prefix, StringComparison.Ordinal);
}
