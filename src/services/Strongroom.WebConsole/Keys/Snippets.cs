using System.Text.Json;
using Strongroom.Deployment;

namespace Strongroom.WebConsole.Keys;

/// <summary>A whole program for one call, in each language. Aliases, ids and regions have no characters that need escaping.</summary>
internal sealed class Snippets(string url, string region, SampleCall call)
{
    public const string AuthorityFile = "endpoint-ca.crt";

    public static IReadOnlyList<string> Languages { get; } = ["AWS CLI", "Python", "Java", ".NET"];

    public string WriteIn(string language) =>
        language switch
        {
            "Python" => WritePython(),
            "Java" => WriteJava(),
            ".NET" => WriteDotNet(),
            _ => WriteCli(),
        };

    private static string Camel(string name) => JsonNamingPolicy.CamelCase.ConvertName(name);

    private static string Kebab(string name) => JsonNamingPolicy.KebabCaseLower.ConvertName(name);

    // codeOfBlob returns the source code for a binary argument: a file's content, or "hello" if the file is null.
    private IEnumerable<(string Name, string Value)> Arguments(Func<string?, string> codeOfBlob) =>
        call.Texts.Select(text => (text.Name, $"\"{text.Value}\"")).Concat(call.Blobs.Select(blob => (blob.Name, codeOfBlob(blob.File))));

    private string WriteCli()
    {
        var options = string.Join(' ', Arguments(file => $"fileb://{file ?? "/dev/stdin"}").Select(arg => $"--{Kebab(arg.Name)} {arg.Value}"));
        var input = call.Blobs.Any(blob => blob.File is null) ? "printf hello | " : "";
        return $"""
            {input}aws kms {Kebab(call.Operation)} {options} \
              --endpoint-url {ShellWord.Quote(url)} --region {region} --ca-bundle {AuthorityFile} \
              --query {call.Result} --output text
            """;
    }

    private string WritePython()
    {
        var values = Arguments(file => file is null ? "b\"hello\"" : $"open(\"{file}\", \"rb\").read()");
        var arguments = string.Join(", ", values.Select(arg => $"{arg.Name}={arg.Value}"));
        var result = call.HasBinaryResult ? $"base64.b64encode(answer[\"{call.Result}\"]).decode()" : $"answer[\"{call.Result}\"]";
        return $"""
            import base64
            import boto3

            kms = boto3.client("kms", endpoint_url="{url}", region_name="{region}", verify="{AuthorityFile}")
            answer = kms.{Kebab(call.Operation).Replace('-', '_')}({arguments})
            print({result})
            """;
    }

    private string WriteJava()
    {
        var arguments = Arguments(file =>
            file is null ? "SdkBytes.fromUtf8String(\"hello\")" : $"SdkBytes.fromInputStream(new java.io.FileInputStream(\"{file}\"))"
        );
        var setters = string.Concat(arguments.Select(arg => $".{Camel(arg.Name)}({arg.Value})"));
        var result = call.HasBinaryResult
            ? $"Base64.getEncoder().encodeToString(answer.{Camel(call.Result)}().asByteArray())"
            : $"answer.{Camel(call.Result)}()";
        return $$"""
            // Needs software.amazon.awssdk:kms. To trust the endpoint, run:
            //   keytool -importcert -noprompt -file {{AuthorityFile}} -keystore trust.p12 -storepass changeit
            // Then start Java with -Djavax.net.ssl.trustStore=trust.p12 -Djavax.net.ssl.trustStorePassword=changeit
            import java.net.URI;
            import java.util.Base64;
            import software.amazon.awssdk.core.SdkBytes;
            import software.amazon.awssdk.regions.Region;
            import software.amazon.awssdk.services.kms.KmsClient;
            import software.amazon.awssdk.services.kms.model.{{call.Operation}}Request;

            public class Sample {
              public static void main(String[] args) throws Exception {
                var kms = KmsClient.builder().endpointOverride(URI.create("{{url}}")).region(Region.of("{{region}}")).build();
                var answer = kms.{{Camel(call.Operation)}}({{call.Operation}}Request.builder(){{setters}}.build());
                System.out.println({{result}});
              }
            }
            """;
    }

    private string WriteDotNet()
    {
        var arguments = Arguments(file => file is null ? "new MemoryStream(\"hello\"u8.ToArray())" : $"new MemoryStream(File.ReadAllBytes(\"{file}\"))");
        var members = string.Join(", ", arguments.Select(arg => $"{arg.Name} = {arg.Value}"));
        var result = call.HasBinaryResult ? $"Convert.ToBase64String(answer.{call.Result}.ToArray())" : $"answer.{call.Result}";
        return $$"""
            // On Linux: SSL_CERT_FILE={{AuthorityFile}} dotnet run sample.cs
            // On Windows and macOS, add the CA to the system's trusted certificates.
            #:package AWSSDK.KeyManagementService@4.*
            using Amazon.KeyManagementService;

            var config = new AmazonKeyManagementServiceConfig { ServiceURL = "{{url}}", AuthenticationRegion = "{{region}}" };
            using var kms = new AmazonKeyManagementServiceClient(config);
            var answer = await kms.{{call.Operation}}Async(new() { {{members}} });
            Console.WriteLine({{result}});
            """;
    }
}
