using System.Globalization;

namespace Strongroom.EndToEnd.Tests.WebServers;

/// <summary>
/// Debian's HAProxy: a master, and a worker that runs as another user. It has options that name providers, but none for engines: openssl.cnf makes the
/// engine <c>cloudhsm</c> OpenSSL's default.
/// </summary>
internal sealed class HaProxyServer : WebServer
{
    public HaProxyServer(ServerKeys keys)
        : base(keys)
    {
        var environment = new Dictionary<string, string>(keys.Environment);
        if (keys is CloudHsmEngineKeys engine)
        {
            environment["OPENSSL_CONF"] = engine.OpenSslConfiguration;
        }
        else
        {
            environment.Remove("OPENSSL_CONF");
        }

        Scratch.Write(
            "haproxy.cfg",
            $"""
            global
                user www-data
                group www-data
                tune.ssl.cachesize 0
                {(keys is CloudHsmProviderKeys ? "ssl-provider cloudhsm" : "")}
                ssl-default-bind-options ssl-min-ver TLSv1.2 no-tls-tickets

            defaults
                mode http
                timeout client 60s
                timeout connect 5s
                timeout server 60s

            {Frontend(EcPort, ServerKeys.Ec)}
            {Frontend(RsaPort, ServerKeys.Rsa)}

            """
        );
        Programs.Run("/usr/sbin/haproxy", ["-W", "-D", "-p", Scratch["haproxy.pid"], "-f", Scratch["haproxy.cfg"]], environment).MustSucceed();
        Waiting.Until(() => Master > 0 && Workers.Length == 1, "HAProxy has a worker");
    }

    private int Master =>
        File.Exists(Scratch["haproxy.pid"]) && int.TryParse(File.ReadAllText(Scratch["haproxy.pid"]), CultureInfo.InvariantCulture, out var pid) ? pid : 0;

    private int[] Workers => [.. RunningProcesses.With("haproxy", Scratch.Folder).Where(pid => pid != Master)];

    public override void Reload()
    {
        var before = Workers;
        Programs.Run("kill", ["-USR2", Master.ToString(CultureInfo.InvariantCulture)]).MustSucceed();
        Waiting.Until(() => Workers.Except(before).Any(), "HAProxy has a new worker");
    }

    protected override void Stop()
    {
        if (Master is > 0 and var master)
        {
            Programs.Run("kill", ["-TERM", master.ToString(CultureInfo.InvariantCulture)]);
            Waiting.Until(() => RunningProcesses.With("haproxy", Scratch.Folder).Length == 0, "HAProxy ended");
        }
    }

    private string Frontend(int port, string label)
    {
        Scratch.Write($"{label}.pem", File.ReadAllText(Keys.Certificate(label)) + File.ReadAllText(Keys.ApacheKey(label)));
        return $"""
            frontend {label}
                bind 127.0.0.1:{port} ssl crt {Scratch[$"{label}.pem"]}
                http-request return status 200 content-type text/plain string {label}

            """;
    }
}
