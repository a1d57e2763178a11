using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Strongroom.AspNetCore;
using Strongroom.Client;
using Strongroom.Client.Keys;

// As in Microsoft's own packages, the methods are found without a using directive.
namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds a Strongroom cluster to an application's services.</summary>
public static class StrongroomHosting
{
    /// <summary>
    /// Adds one <see cref="HsmKeyStore"/> for the whole application. It logs in at its first call, so the application also starts during an
    /// outage of the cluster.
    /// </summary>
    /// <param name="configure">Changes the options after they were read from the section "Strongroom" of the configuration.</param>
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(HsmXmlDecryptor))] // ASP.NET creates it by reflection.
    public static IServiceCollection AddStrongroom(this IServiceCollection services, Action<StrongroomOptions>? configure = null)
    {
        var options = services.AddOptions<StrongroomOptions>();
        if (!services.Any(service => service.ServiceType == typeof(AlreadyAdded)))
        {
            options
                .Configure<IServiceProvider>((settings, provider) => settings.Bind(provider.GetService<IConfiguration>()))
                .PostConfigure(settings => settings.Complete())
                .ValidateOnStart();
            services.AddSingleton(new AlreadyAdded()).TryAddSingleton(CreateKeyStore);

            // These empty options only serve to run ReadFiles when the application starts.
            services.AddOptions<AlreadyAdded>().Configure<IServiceProvider>((_, provider) => ReadFiles(provider)).ValidateOnStart();
        }

        return configure is null ? services : options.Configure(configure).Services;
    }

    /// <summary>
    /// Encrypts the keys of ASP.NET's data protection with an AES key that has this label.
    /// If stored keys already use such an AES key, new keys use it too. Otherwise the user's own is used or created.
    /// This method also calls <see cref="AddStrongroom"/>.
    /// </summary>
    public static IDataProtectionBuilder ProtectKeysWithStrongroom(this IDataProtectionBuilder builder, string label)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(label);
        var services = builder.Services.AddStrongroom();
        services.TryAddSingleton<ProtectionCalls>();
        services.TryAddSingleton<StoredKeys>();
        services
            .AddOptions<KeyManagementOptions>()
            .Configure<ProtectionCalls, StoredKeys>((options, calls, stored) => options.XmlEncryptor = new HsmXmlEncryptor(calls, stored, label));
        var keyManager = services.LastOrDefault(service => service.ServiceType == typeof(IKeyManager));
        if (keyManager?.ImplementationType == typeof(XmlKeyManager)) // An application's own key manager is kept.
        {
            services.Replace(ServiceDescriptor.Singleton<IKeyManager, RereadingKeyManager>());
        }

        return builder;
    }

    // Creates the key store early, so that invalid files stop the start of the application.
    private static void ReadFiles(IServiceProvider services)
    {
        try
        {
            services.GetRequiredService<HsmKeyStore>();
        }
        catch (InvalidDataException unknown) when (unknown.InnerException is SocketException)
        {
            // A DNS outage must not stop the start. The first call tries again.
        }
    }

    private static HsmKeyStore CreateKeyStore(IServiceProvider services)
    {
        var factory = services.GetRequiredService<IOptionsFactory<StrongroomOptions>>();
        var options = factory.Create(Options.Options.DefaultName);
        var client = HsmClientOptions.FromFile(options.ConfigurationFile, options.Cluster) with
        {
            Logger = services.GetService<ILoggerFactory>()?.CreateLogger("Strongroom.Client"),
        };
        return new HsmKeyStore(options.ConfigureClient?.Invoke(client) ?? client, options.User!, cancel =>
        {
            // Read the settings again for a new password. If they now name another user, that password would be wrong.
            var current = factory.Create(Options.Options.DefaultName);
            return (current.User == options.User ? current : options).ReadPasswordAsync(cancel);
        });
    }

    private sealed class AlreadyAdded;
}
