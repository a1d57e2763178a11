// Shared by the functions that create keys.
#ifndef STRONGROOM_API_KEY_H
#define STRONGROOM_API_KEY_H

#include "cluster/cluster.h"
#include "base/log.h"
#include "session/params.h"
#include "cluster/mechanisms.h"
#include "session/session.h"

// The caller's IV buffer, for mechanisms where the HSM can generate the IV.
struct sr_drawn_iv {
  uint8_t *at;
  size_t size;
};

static inline CK_RV sr_key_mechanism(struct sr_session *s, CK_MECHANISM_PTR from, sr_arena *arena, sr_mechanism *to,
                                     struct sr_drawn_iv *iv) {
  if (from == NULL) return sr_refuse(CKR_ARGUMENTS_BAD, "pMechanism is NULL");
  sr_mechanism_info info;
  CK_RV rv = sr_cluster_mechanism(s->cluster, from->mechanism, &info);
  if (rv == CKR_OK) rv = sr_mechanism_read(from, &info, arena, to, &iv->at, &iv->size);
  if (rv == CKR_OK && s->cluster->config->zero_gcm_iv) sr_mechanism_keep_zero_iv(to, &iv->at);
  return rv;
}

#endif
