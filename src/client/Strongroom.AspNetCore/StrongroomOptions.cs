using Microsoft.Extensions.Configuration;
using Strongroom.Client;

namespace Strongroom.AspNetCore;

/// <summary>How the application reaches its cluster. The string properties are read from the section "Strongroom" of the configuration.</summary>
public sealed class StrongroomOptions
{
    internal const string Section = "Strongroom";

    /// <summary>The file that configure-pkcs11 writes. Default: STRONGROOM_PKCS11_CONFIG, or else the place where configure-pkcs11 writes it.</summary>
    public string ConfigurationFile { get; set; } =
        Environment.GetEnvironmentVariable("STRONGROOM_PKCS11_CONFIG") is { Length: > 0 } named ? named : DefaultFile;

    /// <summary>The cluster's id, if the file has several clusters.</summary>
    public string? Cluster { get; set; }

    /// <summary>The name of a crypto user. If neither a user nor a password is set, both come from the variable CLOUDHSM_PIN ("user:password").</summary>
    public string? User { get; set; }

    /// <summary>The user's password. The configuration is read again for each login.</summary>
    public string? Password { get; set; }

    /// <summary>A file with the password, such as a mounted secret. It is read for each login. Line breaks at its end are ignored.</summary>
    public string? PasswordFile { get; set; }

    /// <summary>Returns the password for each login, for example from a secrets manager.</summary>
    public Func<CancellationToken, ValueTask<string>>? ReadPassword { get; set; }

    /// <summary>Changes the options that were read from <see cref="ConfigurationFile"/>, such as the time limits.</summary>
    public Func<HsmClientOptions, HsmClientOptions>? ConfigureClient { get; set; }

    private static string DefaultFile =>
        OperatingSystem.IsWindows() ? @"C:\ProgramData\Amazon\CloudHSM\data\cloudhsm-pkcs11.cfg" : "/opt/cloudhsm/etc/cloudhsm-pkcs11.cfg";

    private int PasswordSources => new object?[] { Password, PasswordFile, ReadPassword }.Count(source => source is not null);

    internal void Bind(IConfiguration? configuration)
    {
        var setters = new Dictionary<string, Action<string>>(StringComparer.OrdinalIgnoreCase)
        {
            [nameof(ConfigurationFile)] = value => ConfigurationFile = value,
            [nameof(Cluster)] = value => Cluster = value,
            [nameof(User)] = value => User = value,
            [nameof(Password)] = value => Password = value,
            [nameof(PasswordFile)] = value => PasswordFile = value,
        };
        foreach (var setting in configuration?.GetSection(Section).GetChildren() ?? [])
        {
            var setter = setters.GetValueOrDefault(setting.Key)
                ?? throw new InvalidOperationException($"Unknown setting {setting.Path}. Known settings: {string.Join(", ", setters.Keys)}.");
            if (setting.Value is { Length: > 0 } value)
            {
                setter(value);
            }
        }
    }

    /// <summary>Adds the defaults that depend on other values, and checks the result.</summary>
    internal void Complete()
    {
        var hasNoLogin = User is null && PasswordSources == 0;
        if (hasNoLogin && Environment.GetEnvironmentVariable("CLOUDHSM_PIN")?.Split(':', 2) is [var user, var password])
        {
            User = user;
            Password = password;
        }

        if (User is null)
        {
            throw new InvalidOperationException($"Set {Section}:User to the name of a crypto user.");
        }

        if (PasswordSources != 1)
        {
            throw new InvalidOperationException($"Set exactly one of {Section}:Password, {Section}:PasswordFile and ReadPassword.");
        }

        if (PasswordFile is not null && !File.Exists(PasswordFile))
        {
            throw new InvalidOperationException($"{Section}:PasswordFile is {PasswordFile}, but this file does not exist.");
        }

        if (!File.Exists(ConfigurationFile))
        {
            throw new InvalidOperationException($"{ConfigurationFile} does not exist. Run configure-pkcs11, or set {Section}:ConfigurationFile.");
        }
    }

    internal ValueTask<string> ReadPasswordAsync(CancellationToken cancel)
    {
        if (ReadPassword is { } read)
        {
            return read(cancel);
        }

        return ValueTask.FromResult(Password ?? Files.SavedText.ReadFile(PasswordFile!).TrimEnd('\r', '\n'));
    }
}
