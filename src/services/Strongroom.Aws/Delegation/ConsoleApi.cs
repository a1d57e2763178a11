using System.Text.Json.Nodes;
using Strongroom.Aws.ApiModels;

namespace Strongroom.Aws.Delegation;

/// <summary>An API that only the console can call. The endpoint does not serve it. All members of its requests are strings.</summary>
public sealed class ConsoleApi : IAwsApi
{
    public const int MaxText = 131072;

    private static readonly Shape Text = new("Text", ShapeKind.String) { Min = 1, Max = MaxText };

    private readonly Dictionary<string, ServiceOperation> _model = [];
    private readonly Dictionary<string, (Func<AwsCall, string>? Resource, Func<AwsCall, CancellationToken, Task<JsonObject>> Answer)> _operations = [];

    /// <param name="name">The prefix of the API's actions in policies, such as iam.</param>
    public ConsoleApi(string name) => Model = new ServiceModel(name, name, _model, new Dictionary<string, Shape>());

    public ServiceModel Model { get; }

    /// <summary>Adds an operation. Call this only before the API is used.</summary>
    /// <param name="name">The operation's name, which is also the name of its permission.</param>
    /// <param name="members">The members' names, separated by spaces. Optional ones end with a question mark.</param>
    /// <param name="resource">Returns the ARN that the caller's policies must allow. Null if every caller may use the operation.</param>
    public ConsoleApi AddOperation(string name, string members, Func<AwsCall, string>? resource, Func<AwsCall, CancellationToken, Task<JsonObject>> answer)
    {
        var names = members.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var input = new Shape(name + "Request", ShapeKind.Structure)
        {
            Required = [.. names.Where(member => !member.EndsWith('?'))],
            Members = names.ToDictionary(member => member.TrimEnd('?'), _ => Text),
        };
        _model.Add(name, new ServiceOperation(name, input, Output: null, Model.Errors));
        _operations.Add(name, (resource, answer));
        return this;
    }

    public ConsoleApi AddOperation(string name, string members, Func<AwsCall, string>? resource, Func<AwsCall, JsonObject> answer) =>
        AddOperation(name, members, resource, (call, _) => Task.FromResult(answer(call)));

    public IReadOnlyList<string> ResourcesOf(AwsCall call) => _operations[call.Operation].Resource is { } resource ? [resource(call)] : [];

    public Task<JsonObject> AnswerAsync(AwsCall call, CancellationToken cancel) => _operations[call.Operation].Answer(call, cancel);

    public void Forecast(AwsCall call)
    {
        if (_operations[call.Operation].Resource is { } arnOf)
        {
            // The ARN is computed from the input. If required input is missing, the ARN is unknown (null).
            var isResourceKnown = call.Input.Count > 0 || _model[call.Operation].Input is { Required.Count: 0 };
            var arn = isResourceKnown ? arnOf(call) : null;
            call.Rights.RequirePossible($"{Model.SigningName}:{call.Operation}", arn);
        }
    }
}
