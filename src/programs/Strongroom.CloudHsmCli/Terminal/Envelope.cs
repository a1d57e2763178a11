using System.Text.Encodings.Web;
using System.Text.Json;
using Strongroom.Files;
using Strongroom.KeyFiles;

namespace Strongroom.CloudHsmCli.Terminal;

/// <summary>
/// The answer of every command: {"error_code": 0, "data": …} with exit status 0, or {"error_code": 1, "data": "why"} with exit status 1. If
/// the answer lacks something, both are 2: see <see cref="Completeness"/>.
/// </summary>
internal static class Envelope
{
    // The output is for terminals and scripts, not for HTML, so "+" and non-ASCII letters are not escaped.
    private static readonly JsonSerializerOptions Pretty = new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Runs a command and prints its answer, or why it has failed.</summary>
    public static Task<int> RunAsync(Call call, Func<Call, Task<JsonNode>> command) => StreamAsync(call, async _ =>
        {
            var data = await command(call);
            Print(call.Shell, call.Get(CommonOptions.Output) == CommonOptions.Table, call.Answer.ExitCode, data);
        });

    /// <summary>Runs a command that prints while it runs. Only a refusal is printed as an answer.</summary>
    public static async Task<int> StreamAsync(Call call, Func<Call, Task> command)
    {
        try
        {
            await command(call);
            return call.Answer.ExitCode;
        }
        catch (Exception e)
        {
            return Fail(call.Shell, e);
        }
    }

    /// <summary>Prints why a command failed, with details on standard error. Returns the exit status, 1.</summary>
    public static int Fail(CommandShell shell, Exception e)
    {
        if (Explain(e) is not { } cause)
        {
            StandardError.Print(e.ToString());
            return Refuse(
                shell,
                $"This is a bug in cloudhsm-cli, not a mistake in your input. The command may or may not have taken effect: {e.GetType().Name}: {e.Message}"
            );
        }

        if (e is HsmRefusedException refused && RefusalText.Detail(refused) is { } detail)
        {
            StandardError.Print(detail);
        }

        return Refuse(shell, cause);
    }

    /// <summary>Prints the cause as an error answer, keeps it for the log, and returns the exit status 1.</summary>
    public static int Refuse(CommandShell shell, string cause)
    {
        shell.Refusal = cause;
        return Print(shell, asTable: false, errorCode: 1, JsonValue.Create(cause));
    }

    public static string ToIndentedJson(JsonNode node) => node.ToJsonString(Pretty);

    private static int Print(CommandShell shell, bool asTable, int errorCode, JsonNode data)
    {
        if (asTable)
        {
            TableOutput.Write(shell.Output, data);
        }
        else
        {
            shell.Output.WriteLine(TerminalText.Json(ToIndentedJson(new JsonObject { ["error_code"] = errorCode, ["data"] = data })).ReplaceLineEndings());
        }

        shell.Output.Flush();
        return errorCode;
    }

    // Returns null if the cause is a fault of this program.
    private static string? Explain(Exception e) =>
        e switch
        {
            HsmRefusedException refused => RefusalText.Of(refused),
            CommandRefusedException or KeyFileException or HsmUnreachableException or HsmNotTrustedException => e.Message,
            IOException or UnauthorizedAccessException or InvalidDataException or DllNotFoundException or PlatformNotSupportedException => e.Message,
            ArgumentException { ParamName: "path" } => "A path is empty or not valid",
            OperationCanceledException => "Cancelled",
            _ => null,
        };
}
