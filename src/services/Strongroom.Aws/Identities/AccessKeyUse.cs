namespace Strongroom.Aws.Identities;

/// <summary>The newest request with an access key, or with a session that began with it.</summary>
/// <param name="Time">UTC</param>
/// <param name="Service">as in the request's signature, e.g. kms</param>
/// <param name="Region">as in the request's signature</param>
public sealed record AccessKeyUse(DateTimeOffset Time, string Service, string Region);
