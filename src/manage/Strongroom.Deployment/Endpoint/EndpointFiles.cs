using System.Text.Json;
using Strongroom.Deployment.Reporting;

namespace Strongroom.Deployment.Endpoint;

/// <summary>DIR/endpoint: the endpoint's address, certificate and identities, and the key that encrypts the identities.</summary>
public sealed class EndpointFiles(Layout layout)
{
    /// <summary>The folder. <see cref="Aws.Identities.IdentityStore"/> also stores its files here.</summary>
    public string Folder { get; } = Path.Combine(layout.Root, "endpoint");

    /// <summary>endpoint.json is written last. So if it exists, all other files exist too.</summary>
    private string RecordFile => Path.Combine(Folder, "endpoint.json");

    /// <summary>The endpoint's certificate.</summary>
    public string Certificate => Path.Combine(Folder, "server.crt");

    public string Key => Path.Combine(Folder, "server.key");

    /// <summary>A file that DIR/env sources in addition to its own lines.</summary>
    internal string Environment => Path.Combine(Folder, "env");

    /// <summary>The CA that clients trust. It is in the folder that programs of other users can read.</summary>
    public string Authority => Path.Combine(layout.Client, "endpoint-ca.crt");

    public bool Exist => File.Exists(RecordFile);

    /// <returns>Null if the deployment has no endpoint.</returns>
    /// <exception cref="DeploymentException">The endpoint's record can't be read.</exception>
    public EndpointRecord? Read()
    {
        try
        {
            return !Exist
                ? null
                : SavedJson.Read(RecordFile, DeploymentJson.Default.EndpointRecord) switch
                {
                    { Format: EndpointRecord.CurrentFormat, Address: not null, Region: not null } record => record,
                    { Format: > EndpointRecord.CurrentFormat } record => throw new DeploymentException(
                        $"{RecordFile} has format {record.Format}; this version knows {EndpointRecord.CurrentFormat}.",
                        Problem.NewerFormat
                    ),
                    _ => throw new DeploymentException($"{RecordFile} is incomplete."),
                };
        }
        catch (JsonException error)
        {
            throw new DeploymentException($"{RecordFile} can't be read: {error.Message}", inner: error);
        }
    }

    /// <summary>Removes the endpoint. Its users and access keys are kept for the next endpoint.</summary>
    public void Delete()
    {
        if (Exist)
        {
            File.Delete(RecordFile);
        }
    }

    /// <summary>The refusal for an operation that needs an endpoint.</summary>
    public static RefusalException Missing(Layout layout) =>
        new($"{layout.Root} has no endpoint for AWS's clients yet.", OwnCommand.In(layout, "endpoint create"));

    internal void Write(EndpointRecord record) => PrivateFile.Write(RecordFile, JsonSerializer.Serialize(record, DeploymentJson.Default.EndpointRecord) + "\n");
}
