using System.Net.Sockets;
using Strongroom.AdminCli.Trail;
using Strongroom.Aws.Clients;
using Strongroom.Aws.Identities;
using Strongroom.Client;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Volumes;

namespace Strongroom.AdminCli;

/// <summary>Runs one command line, logs it in the trail, and prints a refusal with its next step.</summary>
internal static class CommandRun
{
    public static async Task<int> RunAsync(RootCommand root, string[] args, CancellationToken cancel)
    {
        args = TypedCommand.Normalize(root, PoolCalls.Translate(TypedCommand.ExpandFiles(args)));
        var parsed = root.Parse(args);
        if (TypedCommand.ReportSyntaxError(parsed))
        {
            return 1;
        }

        if (parsed.Action is ExampleHelp help)
        {
            return help.Invoke(parsed);
        }

        try
        {
            if (TypedCommand.HasHarmfulEmptyValue(parsed))
            {
                return RefuseEmptyValues(parsed);
            }

            if (await DeploymentOwner.RunAsOwnerIfRootAsync(parsed, args) is { } codeOfRunAsOwner)
            {
                return codeOfRunAsOwner;
            }

            DeploymentOwner.RequireReadableForReport(parsed);
            if (ChangesDeployment(parsed))
            {
                await new TooOldPrograms(parsed.Layout()).RequireMayChangeAsync(cancel);
            }

            await DirectoryOpening.MigrateAsync(parsed, cancel);
            using var commandLog = CommandLog.Begin(parsed);
            var code = 1;
            try
            {
                // A null timeout turns off the library's signal handling: the supervisor must stop its HSMs first.
                var configuration = new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null };
                code = await parsed.InvokeAsync(configuration, cancel);
                return code;
            }
            finally
            {
                commandLog?.End(code);
            }
        }
        catch (RefusalException refusal)
        {
            Screen.Error(refusal.Message, refusal.Remedy ?? NextStep.After(refusal, parsed) ?? DeploymentOwner.NextStepAfter(refusal));
            if (!parsed.CommandResult.Command.Hidden && DeploymentOwner.FindUnreadable(parsed) is { } unreadable && unreadable.Message != refusal.Message)
            {
                Screen.Error($"{unreadable.Message} That may be the real cause.", unreadable.Remedy);
            }
        }
        catch (VolumeException refusal)
        {
            Screen.Error(refusal.Message, refusal.Remedy);
        }
        catch (KmsClientException refusal)
        {
            Screen.Error(refusal.Message, refusal.Remedy);
        }
        catch (IdentityException refusal)
        {
            Screen.Error(refusal.Message, remedy: null);
        }
        catch (HsmRefusedException refused)
        {
            Screen.Error($"The HSM refused: {refused.Message}", AdminCredentialsInput.NextStepAfter(refused, parsed));
        }
        catch (ArgumentException error) when (error.GetType() == typeof(ArgumentException) && TypedCommand.ListNamesOfEmptyValues(parsed) is not [])
        {
            // .NET throws this for an empty path. It is caught here because some options allow an empty value.
            return RefuseEmptyValues(parsed);
        }
        catch (Exception error) when (IsFailureOfEnvironment(error))
        {
            Screen.Error(error.Message, DeploymentOwner.NextStepAfter(error));
        }

        return 1;
    }

    /// <summary>False for reports, for the commands that stop or unseal, and for those that only the supervisor runs.</summary>
    internal static bool ChangesDeployment(ParseResult parsed) =>
        DirectoryOpening.Migrates(parsed) && !parsed.CommandResult.Command.Hidden && CommandLog.IsLogged(CalledCommand.NameOf(parsed.CommandResult));

    private static int RefuseEmptyValues(ParseResult parsed)
    {
        var faults = TypedCommand.ListNamesOfEmptyValues(parsed).Select(name => $"{name} is empty");
        Screen.Error(string.Join(", ", faults), "Give it a value. In a script, check that the variable is set.");
        return 1;
    }

    private static bool IsFailureOfEnvironment(Exception error) =>
        error is HsmUnreachableException or HsmNotTrustedException or IOException or UnauthorizedAccessException or SocketException or DllNotFoundException;
}
