using System.CommandLine.Parsing;
using Strongroom.CloudHsmCli.Configuration;
using Strongroom.CloudHsmCli.Logging;
using Strongroom.CloudHsmCli.Logins;
using Strongroom.CloudHsmCli.Terminal;

namespace Strongroom.CloudHsmCli.Shell;

/// <summary>
/// The environment of commands: the configured clusters, their connections and logins, and the terminal. A single command has its own
/// shell. In interactive mode, all commands share one. Only one command uses it at a time.
/// </summary>
internal sealed class CommandShell(Prompt prompt, TextWriter output, Func<string, string?> environment) : IAsyncDisposable
{
    private const string PathHelpName = "PATH"; // The name that the help shows for the value of every option that is a file.

    private readonly Dictionary<string, ClusterLink> _links = [];
    private CliConfiguration? _configuration;

    public Prompt Prompt { get; } = prompt;

    public TextWriter Output { get; } = output;

    /// <summary>Whether this is interactive mode. Then only `login` logs in, and the login in the environment variables is not used.</summary>
    public bool IsInteractive { get; set; }

    /// <summary>Whether the command renews the cluster's certificate, which may have expired. Ignored in interactive mode, where commands share connections.</summary>
    public bool RenewsCertificate { get; set; }

    /// <summary>The cluster for which interactive mode was started.</summary>
    public string? DefaultCluster { get; set; }

    public CliConfiguration Configuration => _configuration ??= CliConfiguration.Load(environment);

    /// <summary>The log for commands. Null if there is none, or if no command has used a cluster yet.</summary>
    public LogSettings? Log => _configuration?.Log;

    public string? Refusal { get; set; }

    public string? Variable(string name) => environment(name) is { Length: > 0 } value ? value : null;

    public Command Define(string name, string description, Func<Call, Task<JsonNode>> run, params Option[] options) =>
        NewCommand(name, description, call => Envelope.RunAsync(call, run), options);

    /// <summary>Defines a command that prints while it runs, without an answer at the end.</summary>
    public Command DefineStream(string name, string description, Func<Call, Task> run, params Option[] options) =>
        NewCommand(name, description, call => Envelope.StreamAsync(call, run), options);

    /// <summary>Returns the cluster with this id. If the id is null, returns the default or the only cluster.</summary>
    public ClusterLink Cluster(string? id)
    {
        var cluster = Configuration.Find(id ?? DefaultCluster);
        var linkKey = cluster.ClusterId ?? "";
        if (!_links.TryGetValue(linkKey, out var link))
        {
            // An expired certificate must be renewable. Interactive mode shares the link, so it always checks dates.
            link = new ClusterLink(cluster with { IgnoresDates = RenewsCertificate && !IsInteractive });
            _links.Add(linkKey, link);
        }

        return link;
    }

    /// <summary>Returns the cluster with a login. Outside interactive mode, it logs in from the environment.</summary>
    public async Task<ClusterLink> LoggedInAsync(string? id, CancellationToken cancel)
    {
        var link = Cluster(id);
        if (link.Login is null)
        {
            if (IsInteractive)
            {
                throw new CommandRefusedException("Nobody is logged in. Log in first: login --username USERNAME --role ROLE");
            }

            using var credentials = Credentials.FromEnvironment(this);
            await link.LogInAsync(credentials, cancel);
        }

        return link;
    }

    /// <summary>Ends all logins and connections. A later command would create new ones.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var link in _links.Values)
        {
            await link.DisposeAsync();
        }

        _links.Clear();
        _configuration = null;
    }

    private Command NewCommand(string name, string description, Func<Call, Task<int>> run, Option[] options)
    {
        var command = new Command(name, description);
        Array.ForEach(options, command.Add);

        command.Validators.Add(result =>
        {
            var fileOptions = result.Children.OfType<OptionResult>().Where(given => given.Option.HelpName == PathHelpName);
            var emptyPaths = fileOptions.Where(given => given.Tokens is [{ Value: "" }]);
            foreach (var file in emptyPaths)
            {
                file.AddError($"{file.Option.Name}: the name of a file is empty");
            }
        });

        command.SetAction((parsed, cancel) => run(new Call(this, parsed, cancel)));
        return command;
    }
}
