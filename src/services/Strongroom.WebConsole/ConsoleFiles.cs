using System.Net;
using System.Text.Json;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Files;

namespace Strongroom.WebConsole;

/// <summary>DIR/console. The supervisor runs the console as long as its settings exist.</summary>
public sealed class ConsoleFiles(Layout layout)
{
    private readonly string _settings = ConsoleProgram.SettingsFile(layout);

    public string Folder => Path.GetDirectoryName(_settings)!;

    /// <summary>The socket on which <c>strongroom serve</c> takes the console's calls.</summary>
    public string Socket => Path.Combine(layout.ServerFilesFolder, "console-calls.sock");

    public bool Exist => File.Exists(_settings);

    /// <summary>The settings of a new console. It listens only on this machine.</summary>
    public static ConsoleSettings Default(EndpointRecord endpoint)
    {
        var address = IPAddress.Parse(endpoint.Address);
        var listen = new IPEndPoint(IPAddress.IsLoopback(address) ? address : IPAddress.Loopback, ConsoleSettings.DefaultPort);
        return new ConsoleSettings(ConsoleSettings.CurrentFormat, listen.ToString(), ConsoleSettings.DefaultIdleMinutes, []);
    }

    /// <returns>Null if the console is off.</returns>
    /// <exception cref="RefusalException">The settings are not valid.</exception>
    public ConsoleSettings? Read()
    {
        if (!Exist)
        {
            return null;
        }

        try
        {
            var settings = SavedJson.Read(_settings, ConsoleJson.Default.ConsoleSettings);
            if (settings is not { Format: ConsoleSettings.CurrentFormat })
            {
                throw new JsonException($"It has format {settings?.Format}, but this version supports only {ConsoleSettings.CurrentFormat}.");
            }

            return settings.FindFault() is { } fault ? throw new JsonException(fault) : settings;
        }
        catch (JsonException error)
        {
            throw new RefusalException($"{_settings} can't be read: {error.Message}", inner: error);
        }
    }

    /// <exception cref="RefusalException">The settings are not valid. Nothing was changed.</exception>
    public void Write(ConsoleSettings settings)
    {
        settings.RequireValid();
        Directory.CreateDirectory(Folder, PrivateFile.OwnerOnlyDirectory);
        PrivateFile.Write(_settings, TextOf(settings));
    }

    /// <summary>Returns the console's rows of the <c>CertificateTable</c>. A console without a certificate of its own uses the endpoint's.</summary>
    public IEnumerable<DatedCertificate> Certificates()
    {
        var settings = Read();
        if (settings?.Certificate is { Length: > 0 } file)
        {
            yield return DatedCertificate.OfChain(CertificateKind.Console, "console", file);
        }

        if (settings?.Provider?.Authorities is { Length: > 0 } authorities)
        {
            yield return new(CertificateKind.ConsoleProviderCa, "console", _settings, CertificateDates.ParseLastExpiry(authorities));
        }
    }

    /// <summary>The files of its own certificate, if the console has one.</summary>
    public string?[] CertificateFiles() => Read() is { } settings ? [settings.Certificate, settings.Key] : [];

    public void Delete()
    {
        if (Exist)
        {
            File.Delete(_settings);
        }
    }

    /// <summary>Identifies settings. A running console writes this to <see cref="ServedFile"/>, so that commands can wait until it uses new settings.</summary>
    internal static string HashOf(ConsoleSettings settings) => Logins.Secrets.Hash(TextOf(settings));

    internal Task MarkServedAsync(ConsoleSettings settings, CancellationToken cancel) => File.WriteAllTextAsync(ServedFile, HashOf(settings), cancel);

    // A file, because the console has no socket for commands, and its public port must not reveal a hash of secrets.
    private string ServedFile => Path.Combine(Folder, "served");

    /// <summary>Whether the console has started with these settings. It may have ended since then.</summary>
    public bool WasServed(ConsoleSettings settings) => File.Exists(ServedFile) && File.ReadAllText(ServedFile) == HashOf(settings);

    private static string TextOf(ConsoleSettings settings) => JsonSerializer.Serialize(settings, ConsoleJson.Default.ConsoleSettings) + "\n";
}
