using System.CommandLine.Parsing;
using System.Net;

namespace Strongroom.AdminCli.Clusters;

/// <summary>The option for the IP address at which an HSM serves.</summary>
internal static class AddressOption
{
    public static Option<IPAddress?> Address { get; } =
        WithDescription("IP address of this machine for the new HSM (default: a loopback address, which only this machine reaches)");

    public static IPAddress Parse(string? text) =>
        IPAddress.TryParse(text, out var address) ? address : throw new RefusalException($"'{text}' is not an IP address.");

    /// <summary>Creates the option --address.</summary>
    public static Option<IPAddress?> WithDescription(string description, bool isRequired = false) =>
        new("--address")
        {
            Description = description,
            Required = isRequired,
            HelpName = "IP",
            CustomParser = ParseArgument,
        };

    public static IPAddress? ParseArgument(ArgumentResult argument)
    {
        if (IPAddress.TryParse(argument.Tokens[0].Value, out var address))
        {
            return address;
        }

        argument.AddError($"{argument.Tokens[0].Value} is not an IP address.");
        return null;
    }
}
