using System.Text.Json;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Deployment.Health.Status;

/// <summary>The states as commands print them.</summary>
public static class StateTexts
{
    public static string ToText(this HsmRunState state) => Enum.IsDefined(state) ? state.ToString().ToLowerInvariant() : $"state {(int)state}";

    public static string ToText(this EtcdState state) => state == EtcdState.CutOff ? "cut off" : state.ToString().ToLowerInvariant();

    public static string ToText(this CloudHsmState state) => JsonNamingPolicy.SnakeCaseUpper.ConvertName(state.ToString());
}
