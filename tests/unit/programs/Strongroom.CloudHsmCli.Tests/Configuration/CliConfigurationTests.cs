using System.Text.Json.Nodes;
using Strongroom.CloudHsmCli.Configuration;

namespace Strongroom.CloudHsmCli.Tests.Configuration;

public sealed class CliConfigurationTests
{
    [Theory]
    [InlineData("address", true)]
    [InlineData("hostname", false)]
    public void Addresses_have_ports_given_as_text_and_omit_disabled_HSMs(string member, bool isLibraryFormat)
    {
        var hsms = $$"""
            [
              { "{{member}}": "127.0.0.2", "port": "2300" },
              { "{{member}}": "127.0.0.3", "port": 2301, "enable": false },
              { "{{member}}": "127.0.0.4", "port": 65535, "enable": true },
              { "{{member}}": "127.0.0.5" }
            ]
            """;
        HostAndPort[] expected = [new("127.0.0.2", 2300), new("127.0.0.4", 65535), new("127.0.0.5", HostAndPort.DefaultPort)];

        Assert.Equal(expected, CliConfiguration.ReadAddresses(JsonNode.Parse(hsms)!.AsArray(), isLibraryFormat));
    }

    [Theory]
    [InlineData("65536")]
    [InlineData("\"70000\"")]
    [InlineData("-1")]
    public void Port_out_of_range_is_refused(string port)
    {
        var hsms = JsonNode.Parse($$"""[{ "address": "127.0.0.2", "port": {{port}} }]""")!.AsArray();

        var refusal = Assert.Throws<System.Text.Json.JsonException>(() => CliConfiguration.ReadAddresses(hsms, isLibraryFormat: true));
        Assert.Contains("is not between 1 and 65535", refusal.Message, StringComparison.Ordinal);
    }
}
