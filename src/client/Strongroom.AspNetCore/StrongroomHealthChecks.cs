using Microsoft.Extensions.Diagnostics.HealthChecks;
using Strongroom.AspNetCore;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds a Strongroom cluster to an application's health checks.</summary>
public static class StrongroomHealthChecks
{
    /// <summary>
    /// Adds a check that an HSM serves and that the user is logged in. It fails after 5 seconds without an answer. With
    /// <see cref="StrongroomHosting.ProtectKeysWithStrongroom"/>, it also fails if a stored key can't be read, and is degraded if one is not encrypted.
    /// </summary>
    public static IHealthChecksBuilder AddStrongroom(
        this IHealthChecksBuilder builder,
        string name = "strongroom",
        HealthStatus? failureStatus = null,
        IEnumerable<string>? tags = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddStrongroom();
        return builder.Add(new HealthCheckRegistration(name, provider => new HsmHealthCheck(provider), failureStatus, tags));
    }
}
